package heartbeat4j.live;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Follows the manual's first pages, one after the other, on two hosts that are new to heartbeat.
 */
@LabTest
@Tag("smoke")
@Isolated("a daemon without an AOT cache must restart within the 17 s that the example allows")
class ManualIT {
    private static final Path PAGES = Path.of("src/site/markdown");
    private static final String UNITS = "/usr/lib/systemd/system/";

    /**
     * As on a host that never had the package heartbeat, and with a mail program that only notes.
     */
    private static final String NEW_HOST =
            """
            dpkg --purge heartbeat
            rm -rf /var/lib/systemd/deb-systemd-helper-enabled
            # Start-up archives take half a minute each time.
            printf '#!/bin/sh\\n' >/usr/bin/nice
            printf '#!/bin/sh\\ncat >>/var/log/mails\\n' >/usr/sbin/sendmail
            chmod +x /usr/bin/nice /usr/sbin/sendmail
            printf 'APT::Get::Assume-Yes 1;\\nAPT::Install-Recommends 0;\\n' >/etc/apt/apt.conf.d/99
            mv /var/log/heartbeat4j_test.deb /var/log/target /root
            mv /var/log/nginx.service %s
            mkdir -p /var/log/nginx
            systemctl daemon-reload
            systemctl enable --now nginx
            """
                    .formatted(UNITS);

    @Test
    void everyCommandAndFileOfTheFirstPagesWorks() throws IOException {
        Path built = PackageIT.builtPackage();
        LabCondition.need("nginx", "nginx");
        LabSsh.need();
        try (Lab lab = Lab.withProductionJvm(Pair.CC, "alice", "bob")) {
            for (LabHost host : lab.hosts()) {
                prepare(lab, host, built);
            }

            LabSsh.installForPackage(lab);
            Guide.of(Path.of("README.md"), lab).follow();
            // The last one removes the package from alice and goes on without it.
            for (String page :
                    List.of(
                            "highly-available-web-server",
                            "commands",
                            "write-a-resource-script",
                            "operations-and-maintenance",
                            "troubleshooting",
                            "install")) {
                Guide.of(PAGES.resolve(page + ".md"), lab).follow();
            }

            lab.await(
                    "alice is back, without the package",
                    () ->
                            lab.host("bob")
                                    .run("cl_status", "nodestatus", "alice")
                                    .line()
                                    .equals("active"));

            for (LabHost host : lab.hosts()) {
                assertTrue(host.log("mails").contains("Subject: "), "mail from " + host.name());
            }
        }
    }

    private static void prepare(Lab lab, LabHost host, Path built) throws IOException {
        Path logs = Files.createDirectories(lab.directory().resolve(host.name()).resolve("log"));
        Files.copy(built, logs.resolve("heartbeat4j_test.deb"));
        Files.copy(Path.of(UNITS, "nginx.service"), logs.resolve("nginx.service"));
        Path target = Files.createDirectories(logs.resolve("target"));
        Shell.run(List.of("cp", "-r", Program.HOME.toString(), target.toString())).mustSucceed();
        host.run("sh", "-c", NEW_HOST).mustSucceed();
    }
}
