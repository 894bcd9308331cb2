package heartbeat4j.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Building the AOT caches cannot hold up an installation. */
@LabTest
class AotCacheIT {
    /** Ignores SIGTERM and leaves an unfinished cache. */
    private static final String HANGING_JAVA =
            """
            #!/bin/sh
            trap '' TERM
            : >/var/lib/heartbeat/copy/lib/commands.aot
            exec sleep 4242
            """;

    @Test
    void buildThatHangsIsEndedAndLeavesNothingBehind() {
        try (Lab lab = Lab.up(Pair.JJ, 1, "primary")) {
            LabHost host = lab.host("primary");
            host.write("lib/java/release", "rw-r--r--", "JAVA_VERSION=\"99\"\n");
            host.write("lib/java/bin/java", "rwxr-xr-x", HANGING_JAVA);
            String build =
                    """
                    cd /var/lib/heartbeat && mkdir tmp copy || exit 2
                    tar -C "$0" --exclude='*.aot*' -c . | tar -C copy -x
                    JAVA_HOME=$PWD/java TMPDIR=$PWD/tmp copy/lib/make-archives --timeout 3
                    """;

            Shell.Output built =
                    host.run("sh", "-c", build, Program.HOME.toAbsolutePath().toString());

            assertEquals(1, built.exit(), built::text);
            assertTrue(built.line().startsWith("make-archives: not finished"), built::text);
            lab.await(
                    "its processes have ended",
                    () -> host.run("pgrep", "-f", "^sleep (4242|600)$").exit() == 1);
            String left = "cd /var/lib/heartbeat; ls tmp; find copy -name '*.aot*'";
            assertEquals("", host.run("sh", "-c", left).text());
        }
    }
}
