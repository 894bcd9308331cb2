package heartbeat4j.live.resources;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.PowerSwitch;
import heartbeat4j.live.lab.Safety;
import heartbeat4j.live.lab.Shell;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A fenced pair that runs real services, each in a group of its own, and their clients. */
final class ServicePair implements AutoCloseable {
  /** Covers a stop that times out, the reboot that follows it, and a database's recovery. */
  private static final Duration RECOVERY_MAX = Duration.ofMinutes(6);

  private static final String HA_CF =
      """
      logfile /var/log/ha-log
      keepalive 1
      deadtime 20
      initdead 120
      ucast eth0 198.51.100.5
      ucast eth0 198.51.100.6
      node alice bob
      auto_failback off
      groups_move alone
      %s
      """
          .formatted(PowerSwitch.LINE);

  /** The switch is the name server, and the web server behind HAProxy. */
  private static final String SERVERS =
      """
      dnsmasq --conf-file= --no-resolv --no-hosts --local=/#/ --pid-file=/run/dnsmasq.pid \
        --host-record=www.example.test,%s
      echo backend >/srv/index.html
      busybox httpd -p 8080 -h /srv
      """
          .formatted(RealService.APACHE.address());

  /** A host that reboots itself asks the fence device, so that the test learns of it. */
  private static final String HOST =
      """
      echo 'nameserver %s' >/etc/resolv.conf
      printf '#!/bin/sh\\nexec %s "$(uname -n)" reboot\\n' |
        install /dev/stdin /usr/local/sbin/reset
      echo HA_REBOOT=/usr/local/sbin/reset >/etc/default/heartbeat
      systemctl enable --now rsyslog
      mount --mkdir /dev/sdb1 /srv/data
      """
          .formatted(Lab.ROUTER, PowerSwitch.PATH);

  private final Lab lab;
  private final List<RealService> services;
  private final PowerSwitch power;
  private final Map<RealService, Integer> storedRecords = new EnumMap<>(RealService.class);
  private LabHost owner;

  ServicePair(Path image, List<RealService> services) {
    this.services = List.copyOf(services);
    lab = Lab.withImage(image, "alice", "bob");
    power = PowerSwitch.of(lab);
    owner = lab.host("alice");
  }

  /** Runs shell text, which must succeed, and returns its output. */
  static String sh(LabHost host, String script) {
    return host.run("bash", "-eo", "pipefail", "-c", script).mustSucceed().line();
  }

  static boolean succeeds(LabHost host, String script) {
    return host.run("bash", "-eo", "pipefail", "-c", script).exit() == 0;
  }

  void start() {
    sh(client(), SERVERS);
    PowerSwitch.install(lab);
    lab.hosts().forEach(this::install);
    lab.hosts().forEach(host -> sh(host, "systemctl enable --now heartbeat"));
  }

  private void install(LabHost host) {
    sh(host, HOST);
    services.forEach(service -> sh(host, service.setup()));
    sh(host, "umount /srv/data; systemctl daemon-reload; systemctl restart rsyslog");
    Stream<String> monitors = services.stream().map(RealService::monitorLine);
    // A monitor cannot name a resource that is in several lines.
    if (services.stream().filter(RealService::storesData).count() == 1) {
      monitors = Stream.concat(monitors, Stream.of("monitor Filesystem " + RealService.TIMEOUT));
    }
    host.writeHaCf(HA_CF + lines(monitors));
    host.write("ha.d/authkeys", "rw-------", "auth 1\n1 sha256 only-for-the-tests-of-services\n");
    host.write(
        "ha.d/haresources",
        "rw-r--r--",
        lines(services.stream().map(RealService::haresourcesLine)));
  }

  private static String lines(Stream<String> lines) {
    return lines.collect(joining("\n", "", "\n"));
  }

  List<RealService> services() {
    return services;
  }

  List<LabHost> hosts() {
    return lab.hosts();
  }

  LabHost client() {
    return lab.client();
  }

  /** The host that had all groups at the end of {@link #settle}. */
  LabHost owner() {
    return owner;
  }

  LabHost standby() {
    return lab.hosts().get(1 - lab.hosts().indexOf(owner));
  }

  /** The hosts that were fenced or have rebooted themselves, in order. */
  List<String> resets() {
    return power.fencedHosts();
  }

  /** Undoes a disturbance: both hosts are up and healthy, and one of them serves all clients. */
  void settle() {
    for (LabHost host : lab.hosts()) {
      if (host.power().equals("off")) {
        power.exclusively(host::powerOn);
      }
    }
    await("both nodes are active", () -> lab.hosts().stream().allMatch(this::seesBothNodes));
    services.forEach(this::awaitServed);
    if (services.stream().noneMatch(service -> owner.holds(service.address()))) {
      owner = standby();
    }
    for (RealService service : services) {
      // The next disturbance must find the monitor's restarts unused.
      lab.hosts().stream()
          .filter(host -> hasFailed(host, service))
          .forEach(host -> sh(host, "ha clear " + service.resource()));
    }
    if (!services.stream().allMatch(service -> owner.holds(service.address()))) {
      switchOver(standby());
    }
    await("the status is OK", this::isHealthy);
    services.forEach(this::awaitServed);
  }

  private boolean seesBothNodes(LabHost host) {
    return succeeds(
        host, "cl_status nodestatus alice | grep active; cl_status nodestatus bob | grep active");
  }

  private static boolean hasFailed(LabHost host, RealService service) {
    return host.log("ha-log").lines().anyMatch(line -> reportsFailure(line, service));
  }

  private static boolean reportsFailure(String logLine, RealService service) {
    return logLine.matches(".* (WARN|ERROR): .*") && logLine.contains(service.resource());
  }

  void switchOver(LabHost from) {
    sh(from, "ha standby --wait; ha online --wait");
  }

  boolean isHealthy() {
    return lab.hosts().stream().allMatch(host -> succeeds(host, "ha status"));
  }

  /** Also asserts that the service has kept every record that it has acknowledged. */
  void awaitServed(RealService service) {
    await("the client of " + service + " is served", () -> isServed(service));
    long holders = lab.hosts().stream().filter(host -> host.holds(service.address())).count();
    Safety.check(() -> assertTrue(holders < 2, "both hosts have " + service.address()));
  }

  private boolean isServed(RealService service) {
    Shell.Output answer =
        client().run("timeout", "20", "bash", "-eo", "pipefail", "-c", service.client());
    if (answer.exit() == 0 && service.storesData()) {
      int records = Integer.parseInt(answer.line().lines().toList().getLast());
      int before = storedRecords.getOrDefault(service, 0);
      if (records <= before) {
        throw Safety.violation(
            "%s had %d records, and has %d after one more".formatted(service, before, records));
      }
      storedRecords.put(service, records);
    }
    return answer.exit() == 0;
  }

  void await(String fact, BooleanSupplier holds) {
    Await.until(fact, RECOVERY_MAX, () -> "", holds);
  }

  /** The status, the cluster's log and the journal of a host. */
  String diagnostics(LabHost host) {
    return host.run("sh", "-c", "ha status --verbose; systemctl list-jobs").text()
        + host.log("ha-log")
        + host.log("syslog.1")
        + host.log("syslog");
  }

  @Override
  public void close() {
    try (lab) {
      power.close();
    }
  }
}
