package heartbeat4j.live.resources;

import static heartbeat4j.live.resources.ServicePair.sh;
import static heartbeat4j.live.resources.ServicePair.succeeds;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.live.lab.LabHost;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** What happens to the services of a {@link ServicePair} at once. Each proves that it happened. */
enum Disturbance {
  SLOW_RELOAD(Effect.NONE),
  LOG_ROTATION(Effect.NONE),
  SLOW_REEXEC(Effect.NONE),
  DNS_OUTAGE(Effect.NONE),
  FULL_TMP(Effect.NONE),
  CONNECTION_LIMIT(Effect.NONE),
  BACKUP_FREEZE(Effect.NONE),
  REINSTALLATION(Effect.RESTART_BY_PACKAGE),
  CRASH(Effect.RESTART),
  SWITCHOVER(Effect.HANDOVER),
  HANG(Effect.RESTART),
  HANG_WITH_FAILED_STOP(Effect.RESTART_OR_FAILOVER),
  SHUTDOWN(Effect.HANDOVER),
  POWER_CUT(Effect.FAILOVER);

  /** What may happen to a service. Afterwards, its client must always be served. */
  enum Effect {
    /** The cluster stops nothing, and the same processes keep running. */
    NONE,
    /** The cluster stops nothing that runs, and restarts what the package has left stopped. */
    RESTART_BY_PACKAGE,
    /** The service starts again, and no host reboots. */
    RESTART,
    /** The monitor fails. If the stop fails too, the host reboots. */
    RESTART_OR_FAILOVER,
    /** The service stops and moves, and no host reboots. */
    HANDOVER,
    /** The service moves after the owner is fenced. */
    FAILOVER
  }

  /** Longer than two checks that time out, after which a monitor would restart its service. */
  private static final int OUTAGE_SECONDS = 45;

  /** Shorter than the monitors' timeout. */
  private static final int PAUSE_SECONDS = 10;

  private final Effect effect;

  Disturbance(Effect effect) {
    this.effect = effect;
  }

  Effect effect() {
    return effect;
  }

  /** A failed stop reboots the host, which would hide how the other services recover. */
  List<RealService> affectedServices(ServicePair pair) {
    return pair.services().stream()
        .filter(service -> this != (service.failsToStopWhenHung() ? HANG : HANG_WITH_FAILED_STOP))
        .filter(service -> this != CONNECTION_LIMIT || service.idleClient().isPresent())
        .toList();
  }

  /** Returns when the cause is over; the services may still be recovering. */
  void inflict(ServicePair pair) {
    switch (this) {
      case SLOW_RELOAD -> reloadSlowly(pair);
      case LOG_ROTATION -> rotateLogs(pair);
      case SLOW_REEXEC -> reexecuteSlowly(pair.owner());
      case DNS_OUTAGE -> suspendNameServer(pair);
      case FULL_TMP -> fillTmp(pair);
      case CONNECTION_LIMIT -> useUpConnections(pair);
      case BACKUP_FREEZE -> freeze(pair);
      case REINSTALLATION -> reinstall(pair);
      case CRASH -> sh(pair.owner(), signal("KILL", pair));
      case SWITCHOVER -> pair.switchOver(pair.owner());
      case HANG, HANG_WITH_FAILED_STOP -> sh(pair.owner(), suspend(pair));
      case SHUTDOWN -> shutDown(pair);
      case POWER_CUT -> pair.owner().powerCut();
    }
  }

  /**
   * The delay follows the unit's own reload commands; MariaDB and Redis have none. The "+" exempts
   * it from the unit's sandbox.
   */
  private void reloadSlowly(ServicePair pair) {
    sh(
        pair.owner(),
        """
        units='%s'
        for unit in $units; do
          printf '[Service]\\nTimeoutStartSec=300\\nExecReload=+/bin/sleep %d\\n' |
            install -D -m 644 /dev/stdin "/run/systemd/system/$unit.d/slow.conf"
        done
        systemctl daemon-reload
        systemctl reload $units &
        sleep 20
        for unit in $units; do [ "$(systemctl is-active "$unit")" = reloading ]; done
        wait $!
        rm /run/systemd/system/*.d/slow.conf
        systemctl daemon-reload
        """
            .formatted(words(pair, RealService::unit), OUTAGE_SECONDS));
  }

  private void rotateLogs(ServicePair pair) {
    sh(
        pair.owner(),
        """
        logs='%s'
        for log in $logs; do test -s "$log"; rm -f "$log".1*; done
        logrotate --force /etc/logrotate.conf
        journalctl --rotate
        for log in $logs; do ls "$log".1*; done
        """
            .formatted(words(pair, RealService::log)));
  }

  /** systemd answers no request while it waits for its generators. */
  private static void reexecuteSlowly(LabHost host) {
    sh(
        host,
        """
        printf '#!/bin/sh\\ntouch /run/generating; sleep %d; rm /run/generating\\n' |
          install -D /dev/stdin /run/systemd/system-generators/slow
        systemctl daemon-reexec &
        timeout 60 sh -c 'until [ -e /run/generating ]; do sleep 0.2; done'
        if timeout 20 systemctl show --property=Version; then exit 1; fi
        while [ -e /run/generating ]; do sleep 1; done
        rm /run/systemd/system-generators/slow
        timeout 60 sh -c 'until systemctl show --property=Version; do sleep 1; done'
        """
            .formatted(OUTAGE_SECONDS));
  }

  /** The JVM that sends the monitors' requests keeps an answer for 30 s. */
  private static void suspendNameServer(ServicePair pair) {
    String lookup = "getent ahostsv4 www.example.test";
    sh(pair.owner(), lookup);
    sh(pair.client(), "kill -STOP $(cat /run/dnsmasq.pid)");
    try {
      sh(pair.client(), "sleep " + (30 + OUTAGE_SECONDS));
      assertFalse(succeeds(pair.owner(), lookup), "the name is still resolved");
    } finally {
      sh(pair.client(), "kill -CONT $(cat /run/dnsmasq.pid)");
    }
  }

  /** Every second, because a program may delete a file that it had there. */
  private static void fillTmp(ServicePair pair) {
    sh(
        pair.owner(),
        """
        trap 'rm /tmp/full' EXIT
        while [ $SECONDS -lt %d ]; do
          [[ $(head -c 100M /dev/zero 2>&1 >>/tmp/full) = *'No space left'* ]] || exit
          sleep 1
        done
        """
            .formatted(OUTAGE_SECONDS));
  }

  /** A further client must be turned away before and after the wait. */
  private void useUpConnections(ServicePair pair) {
    sh(pair.client(), "touch /run/crowd");
    try {
      for (RealService service : affectedServices(pair)) {
        sh(
            pair.client(),
            """
            exec &>/dev/null
            exec 3< <(while [ -e /run/crowd ]; do sleep 1; done)
            for i in $(seq %d); do (%s) <&3 & sleep 0.05; done
            """
                .formatted(service.storesData() ? 20 : 40, service.idleClient().orElseThrow()));
      }
      pair.await("all are full", () -> servicesWithRoom(pair).isEmpty());
      sh(pair.client(), "sleep " + OUTAGE_SECONDS);
      assertEquals(List.of(), servicesWithRoom(pair), "no longer full");
    } finally {
      sh(pair.client(), "rm /run/crowd");
    }
  }

  private List<RealService> servicesWithRoom(ServicePair pair) {
    return affectedServices(pair).stream()
        .filter(it ->
            pair.client()
                    .run("timeout", "4", "bash", "-eo", "pipefail", "-c", it.tcpClient())
                    .exit()
                == 0)
        .toList();
  }

  /** First the file system, as for a snapshot of the disk, and then the processes. */
  private void freeze(ServicePair pair) {
    if (pair.services().stream().anyMatch(RealService::storesData)) {
      sh(
          pair.owner(),
          """
          fsfreeze --freeze /srv/data/lost+found
          trap 'fsfreeze --unfreeze /srv/data/lost+found' EXIT
          mkdir /srv/data/written &
          sleep %d
          [ ! -e /srv/data/written ]
          """
              .formatted(2 * PAUSE_SECONDS));
      pair.await("the write ends", () -> succeeds(pair.owner(), "rmdir /srv/data/written"));
    }
    sh(pair.owner(), suspend(pair) + "sleep %d; kill -CONT $pids || true".formatted(PAUSE_SECONDS));
  }

  /** On the standby first, as an operator would. */
  private static void reinstall(ServicePair pair) {
    for (RealService service : pair.services()) {
      reinstall(pair.standby(), service);
      assertEquals(
          service.isLeftStoppedByItsPackage(),
          reinstall(pair.owner(), service).equals("inactive"),
          "the package has left " + service + " stopped");
      pair.awaitServed(service);
    }
  }

  /** Returns the state of the unit as dpkg ends. A replaced file gets a new inode. */
  private static String reinstall(LabHost host, RealService service) {
    return sh(
        host,
        """
        packages='%s'
        inodes() { dpkg -L $packages | grep -E '^(/usr)?/(s?bin|lib)/' | xargs stat -c %%i; }
        before=$(inodes)
        cd /var/cache/services
        DEBIAN_FRONTEND=noninteractive dpkg -i $(printf '%%s.deb ' $packages) &>>/var/log/dpkg.out
        systemctl show --value --property=ActiveState %s
        [ "$(inodes)" != "$before" ]
        """
            .formatted(service.packages(), service.unit()));
  }

  private static void shutDown(ServicePair pair) {
    LabHost owner = pair.owner();
    // The host may be off before the command has ended.
    owner.run("systemctl", "--no-block", "start", "poweroff.target");
    pair.await(owner.name() + " is off", () -> owner.power().equals("off"));
  }

  /** Shell text that signals every process of the services, and lists them in $pids. */
  private String signal(String name, ServicePair pair) {
    return """
    pids=
    for unit in %s; do
      group=/sys/fs/cgroup$(systemctl show --value --property=ControlGroup "$unit")
      [ "$group" != /sys/fs/cgroup ]
      pids="$pids $(find "$group" -name cgroup.procs -exec cat {} + | grep .)"
    done
    kill -%s $pids
    """
        .formatted(words(pair, RealService::processes), name);
  }

  /** A process may have exited before the signal, but none may still run. */
  private String suspend(ServicePair pair) {
    return signal("STOP", pair)
        + """
        timeout 20 sh -c 'while ps -o state= -p "$0" | grep -q "[RS]"; do sleep 0.2; done' \
          "$(echo $pids)"
        """;
  }

  private String words(ServicePair pair, Function<RealService, String> word) {
    return affectedServices(pair).stream().map(word).collect(joining(" "));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
