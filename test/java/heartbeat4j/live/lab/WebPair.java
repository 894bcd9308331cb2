package heartbeat4j.live.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Two hosts, alice and bob, that both run nginx regardless of which owns the virtual IP. They are
 * 198.51.100.5 and .6 on eth0, 192.0.2.5 and .6 on eth1.
 */
public final class WebPair implements AutoCloseable {
  /** How the cluster's configuration files are created. */
  public enum Origin {
    BY_HAND,
    /** Made by {@code ha import} from the samples below test/config/keepalived. */
    IMPORTED
  }

  private static final Path SAMPLES = Path.of("test/config/keepalived");
  private static final String READABLE = "rw-r--r--";
  private static final String LOG = "\nlogfile /var/log/ha-log\n";

  public final Lab lab;
  public final LabHost alice;
  public final LabHost bob;

  private WebPair(Lab lab) {
    this.lab = lab;
    this.alice = lab.host("alice");
    this.bob = lab.host("bob");
  }

  public static WebPair up() {
    LabCondition.need(Pair.BOTH_HEARTBEAT4J);
    LabCondition.need("nginx", "nginx");
    return build();
  }

  /** As {@link #up}, outside a test. */
  public static WebPair build() {
    WebPair pair = new WebPair(Lab.build(Pair.BOTH_HEARTBEAT4J, 2, "alice", "bob"));
    try {
      pair.lab.hosts().forEach(pair::serve);
      return pair;
    } catch (Throwable e) {
      pair.close();
      throw e;
    }
  }

  /** Starts the web server, as a boot does. */
  public void serve(LabHost host) {
    WebServer.configure(
        host, "listen 80; location / { return 200 \"%s\\n\"; }".formatted(host.name()));
    WebServer.run(host);
    Await.until(
        "the page of " + host.name(),
        () -> host.log("nginx.log"),
        () -> page(host.address()).equals(host.name()));
  }

  public void stopServing(LabHost host) {
    WebServer.run(host, "-s", "stop");
  }

  /** The name of the host that serves the client at that address; empty if none does. */
  private String page(String address) {
    return lab.client().run("curl", "-s", "-m", "1", "http://" + address).line();
  }

  public void awaitPageOf(String address, LabHost host) {
    lab.await(
        "the client finds %s at %s".formatted(host.name(), address),
        () -> page(address).equals(host.name()));
  }

  // --- heartbeat's files --------------------------------------------------------------------

  public void install(String haCf, String haresources) {
    for (LabHost host : lab.hosts()) {
      host.write("ha.d/ha.cf", READABLE, haCf + LOG);
      host.write("ha.d/haresources", READABLE, haresources);
      host.write("ha.d/authkeys", "rw-------", "auth 1\n1 sha1 only-a-test\n");
    }
  }

  /**
   * Runs {@code ha import} on alice with the keepalived files of both hosts, as an operator would,
   * and installs the result on both.
   *
   * @param was pairs of a text in the samples and its replacement for this lab
   */
  public void importFrom(String sample, String... was) {
    for (LabHost host : lab.hosts()) {
      String text = sample(sample, host.name());
      for (int i = 0; i < was.length; i += 2) {
        text = text.replace(was[i], was[i + 1]);
      }
      alice.write("ha.d/" + host.name() + ".conf", READABLE, text);
    }
    alice
        .command(
            "ha",
            "import",
            "/etc/ha.d/alice.conf",
            "/etc/ha.d/bob.conf",
            "--node=alice",
            "--node=bob",
            "-o",
            "/etc/ha.d/new")
        .mustSucceed();
    String haCf = alice.read("ha.d/new/ha.cf") + LOG;
    for (LabHost host : lab.hosts()) {
      host.write("ha.d/ha.cf", READABLE, haCf);
      host.write("ha.d/haresources", READABLE, alice.read("ha.d/new/haresources"));
      host.write("ha.d/authkeys", "rw-------", alice.read("ha.d/new/authkeys"));
    }
  }

  private static String sample(String folder, String host) {
    try {
      return Files.readString(SAMPLES.resolve(folder).resolve(host + ".conf"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Validates the files, which are identical on both hosts, and starts both daemons. */
  public void start() {
    bob.command("ha", "check").mustSucceed();
    lab.hosts().forEach(LabHost::startDaemon);
  }

  public boolean shows(LabHost host, String words) {
    return host.command("ha", "status", "--verbose").text().contains(words);
  }

  @Override
  public void close() {
    lab.close();
  }
}
