package heartbeat4j.live.manual;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabSsh;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.ManualPage;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.packaging.PackageIT;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Follows the tutorial, and then the manual's procedures, on three hosts that are new to heartbeat.
 */
@LabTest
@Tag("smoke")
@Isolated("a daemon must restart within the 17 s that the example allows")
public class ManualIT {
  private static final Path PAGES = Path.of("src/site/markdown");
  private static final String UNITS = "/usr/lib/systemd/system/";
  private static final String LIB = "/usr/lib/heartbeat4j/lib";
  private static final String WITNESS = "carol";
  private static final String SERVICE_FAILURE = "4. Break the service";
  private static final String POWER_CUT = "7. Cut the power";

  /** As on a host that never had the package heartbeat, and with a mail program that only notes. */
  private static final String NEW_HOST =
      """
      dpkg --purge heartbeat
      rm -rf /var/lib/systemd/deb-systemd-helper-enabled
      # The AOT caches take half a minute, so only one host builds them, later.
      printf '#!/bin/sh\\n' >/usr/bin/nice
      printf '#!/bin/sh\\ncat >>/var/log/mails\\n' >/usr/sbin/sendmail
      chmod +x /usr/bin/nice /usr/sbin/sendmail
      printf 'APT::Get::Assume-Yes 1;\\nAPT::Install-Recommends 0;\\n' >/etc/apt/apt.conf.d/99
      mv /var/log/heartbeat4j_test.deb /root
      """;

  private static final String WITH_NGINX =
      """
      mv /var/log/nginx.service %s
      mkdir -p /var/log/nginx
      # The page of another web server on this machine would hide that of nginx.
      rm -f /var/www/html/index.html /var/www/html/index.htm
      systemctl daemon-reload
      systemctl enable --now nginx
      """
          .formatted(UNITS);

  private static final String WITHOUT_NGINX = "rm /etc/init.d/nginx; systemctl daemon-reload";

  @Test
  void everyCommandAndFileOfTheFirstPagesWorks() throws IOException {
    Path built = PackageIT.builtPackage();
    LabCondition.need("nginx", "nginx");
    LabSsh.need();
    try (Lab lab = Lab.withProductionJvm(Pair.BOTH_HEARTBEAT3, "alice", "bob", WITNESS)) {
      for (LabHost host : lab.hosts()) {
        prepare(lab, host, built);
      }

      LabSsh.installForPackage(lab);
      followTutorial(lab);
      followProcedures(lab);
      followConfigurationChanges(lab);
      // This removes the package from alice, so that the group and its MailTo move to bob.
      Guide.of(PAGES.resolve("install.md"), lab).follow();

      lab.await(
          "alice has left",
          () -> lab.host("bob").run("cl_status", "nodestatus", "alice").line().equals("dead"));

      for (String name : List.of("alice", "bob")) {
        lab.await("mail from " + name, () -> lab.host(name).log("mails").contains("Subject: "));
      }
    }
  }

  /**
   * A lab host loses its installed packages with its power. For the power cut, bob therefore falls
   * silent at once, and its daemon stops where no other host can notice that.
   */
  private static void followTutorial(Lab lab) throws IOException {
    ManualPage tutorial = ManualPage.read(PAGES.resolve("tutorial.md"));
    LabHost bob = lab.host("bob");
    Guide.of(tutorial.before(SERVICE_FAILURE), lab).follow();
    followWhileBuildingCaches(tutorial.section(SERVICE_FAILURE), lab);
    Guide.of(tutorial.after(SERVICE_FAILURE).before(POWER_CUT), lab).follow();

    bob.silence("eth0");
    bob.run("systemctl", "stop", "heartbeat").mustSucceed();
    Guide.of(tutorial.section(POWER_CUT), lab).follow();

    bob.heal("eth0");
    bob.run("systemctl", "start", "heartbeat").mustSucceed();
    Guide.of(tutorial.after(POWER_CUT), lab).follow();
  }

  /**
   * The CPU is idle while this section waits for health checks. The future witness uses that time
   * to build the AOT caches, which the nodes copy. That speeds up all later commands and starts.
   */
  private static void followWhileBuildingCaches(ManualPage section, Lab lab) {
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      CompletableFuture<Shell.Output> build =
          CompletableFuture.supplyAsync(
              () -> lab.host(WITNESS).run(LIB + "/make-archives"), thread);
      Guide.of(section, lab).follow();
      build.join().mustSucceed();
    }
    String copy = "ssh %s 'cd %s && tar -c *.aot *.aot.cksum' | tar -C %2$s -x";
    for (String name : List.of("alice", "bob")) {
      lab.host(name).run("sh", "-c", copy.formatted(WITNESS, LIB)).mustSucceed();
    }
  }

  /** Each page begins with the tutorial's single group; in the end, it runs on alice again. */
  private static void followProcedures(Lab lab) throws IOException {
    for (String page :
        List.of(
            "specification/configuration-changes",
            "specification/heartbeat-3",
            "services",
            "operations-and-maintenance",
            "stop-and-start-the-cluster",
            "troubleshooting")) {
      Guide.of(PAGES.resolve(page + ".md"), lab).follow();
    }
  }

  /**
   * ClusterCommandsIT follows the page's first section, and PlaybookIT its example for Ansible. The
   * change without ssh comes late, because it adds MailTo to the group.
   */
  private static void followConfigurationChanges(Lab lab) throws IOException {
    ManualPage page = ManualPage.read(PAGES.resolve("change-the-configuration.md"));
    Guide.of(page.after("Apply a change").before("Configuration management"), lab).follow();
    // After the start of the whole cluster, bob keeps the group if alice was slow to get its votes.
    lab.host("alice").run("ha", "move", "--wait", "198.51.100.100", "alice").mustSucceed();
    String validate =
        """
        cp -aT /etc/ha.d /etc/ha.d.new
        sed -i '/^alice/s/$/ MailTo::ops@example.org::web/' /etc/ha.d.new/haresources
        ha check --dir /etc/ha.d.new
        """;
    String load = "mv /etc/ha.d.new/haresources /etc/ha.d/; rm -r /etc/ha.d.new; ha reload";
    for (String step : List.of(validate, load)) {
      lab.hosts().forEach(it -> it.run("sh", "-ec", step).mustSucceed());
    }
    lab.await("the status is OK", () -> lab.host("alice").run("ha", "status").exit() == 0);
  }

  private static void prepare(Lab lab, LabHost host, Path built) throws IOException {
    Path logs = Files.createDirectories(lab.directory().resolve(host.name()).resolve("log"));
    Files.copy(built, logs.resolve("heartbeat4j_test.deb"));
    Files.copy(Path.of(UNITS, "nginx.service"), logs.resolve("nginx.service"));
    String nginx = host.name().equals(WITNESS) ? WITHOUT_NGINX : WITH_NGINX;
    host.run("sh", "-c", NEW_HOST + nginx).mustSucceed();
  }
}
