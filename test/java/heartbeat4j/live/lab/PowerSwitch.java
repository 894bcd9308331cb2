package heartbeat4j.live.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A mock fence device for fence_command. Its script creates a request file; a thread of the test
 * cuts the target's power and deletes the file as confirmation.
 */
public final class PowerSwitch implements AutoCloseable {
  public static final String PATH = "/etc/ha.d/fence";

  /** The {@code ha.cf} directive that configures this fence device. */
  public static final String LINE = "fence_command timeout=30s " + PATH;

  private static final String SCRIPT =
      """
      #!/bin/sh
      echo "$1: $2" >>/var/log/fence
      if [ -e /etc/ha.d/fence-fails ]; then echo "the switch is broken" >&2; exit 1; fi
      request=$(mktemp "/var/log/fence.request.$1.XXXXXX") || exit 1
      while [ -e "$request" ]; do sleep 0.1; done
      """;

  private final Lab lab;
  private final List<String> fencedHosts = new CopyOnWriteArrayList<>();
  private final Thread thread = new Thread(this::serve, "power switch");

  private PowerSwitch(Lab lab) {
    this.lab = lab;
  }

  /** Installs the script; call it before any daemon starts. */
  public static void install(Lab lab) {
    lab.hosts().forEach(host -> host.write("ha.d/fence", "rwxr-xr-x", SCRIPT));
  }

  public static PowerSwitch of(Lab lab) {
    PowerSwitch power = new PowerSwitch(lab);
    power.thread.setDaemon(true);
    power.thread.start();
    return power;
  }

  private void serve() {
    try {
      while (!Thread.interrupted()) {
        for (LabHost host : lab.hosts()) {
          serve(host);
        }
        Thread.sleep(50);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Each call has its own file, so an aborted call leaves no confirmation for the next one. */
  private synchronized void serve(LabHost host) {
    Path logs = lab.directory().resolve(host.name()).resolve("log");
    try (DirectoryStream<Path> requests = Files.newDirectoryStream(logs, "fence.request.*")) {
      for (Path request : requests) {
        String victim = request.getFileName().toString().split("\\.")[2];
        fencedHosts.add(victim);
        lab.host(victim).powerCut();
        Files.delete(request);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Delays fencing during the action: the lab cannot cut the power of a host while it boots. */
  public synchronized void exclusively(Runnable action) {
    action.run();
  }

  /** The names of the fenced hosts, in order. */
  public List<String> fencedHosts() {
    return List.copyOf(fencedHosts);
  }

  @Override
  public void close() {
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
