package heartbeat4j.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** What the launchers start, and with what. */
class LauncherTest extends LauncherLayout {
    @Test
    void toolRunsOnTheFirstJavaThatIsNewEnough() throws Exception {
        installPrintingJava("jvm/a-old", "17.0.15");
        installPrintingJava("jvm/b-new", "25.0.1");

        List<String> java = run("cl_status", "nodestatus", "a b").java();

        assertEquals(folder.resolve("jvm/b-new/bin/java").toString(), java.getFirst());
        assertEquals(
                List.of("heartbeat4j.cli.ClStatus", "nodestatus", "a b"),
                java.subList(java.size() - 3, java.size()));
        String ours = folder.resolve("home/lib/heartbeat4j-1.jar").toString();
        String gson = folder.resolve("home/lib/gson-2.jar").toString();
        String picocli = folder.resolve("home/lib/picocli-1.jar").toString();
        assertTrue(java.contains(String.join(":", ours, gson, ours, picocli)), java.toString());
    }

    @Test
    void javaHomeComesBeforeTheBundledRuntimeAndThatBeforeOthers() throws Exception {
        Path chosen = installPrintingJava("chosen", "26");
        Path bundled = installPrintingJava("home/runtime", "25");
        installPrintingJava("jvm/other", "25.0.1");

        assertEquals(bundled + "/bin/java", run("ha").java().getFirst());

        environment.put("JAVA_HOME", chosen.toString());
        assertEquals(chosen + "/bin/java", run("ha").java().getFirst());
    }

    @Test
    void librariesThatEarlierReleasesLeftBehindAreNotOnTheClassPath() throws Exception {
        installPrintingJava("jvm/new", "25");
        for (String jar :
                List.of(
                        "logback-core-1",
                        "bcprov-1.82",
                        "bcprov-1.82-trimmed",
                        "bcprov-1.86-trimmed")) {
            Files.writeString(folder.resolve("home/lib/" + jar + ".jar"), "");
        }

        String output = run("ha").output();

        assertTrue(output.contains("bcprov-1.86-trimmed.jar"), output);
        assertFalse(output.contains("bcprov-1.82"), output);
        assertFalse(output.contains("logback"), output);
    }

    @Test
    void jarOfAnOlderVersionIsNotOnTheClassPath() throws Exception {
        installPrintingJava("jvm/new", "25");
        Files.writeString(folder.resolve("home/lib/heartbeat4j-0-SNAPSHOT.jar"), "");

        String output = run("ha").output();

        assertTrue(output.contains("heartbeat4j-1.jar"), output);
        assertFalse(output.contains("SNAPSHOT"), output);
    }

    @Test
    void tooOldJavaHomeIsPassedOver() throws Exception {
        environment.put("JAVA_HOME", installPrintingJava("old", "21.0.2").toString());
        Path other = installPrintingJava("jvm/other", "25-ea");

        assertEquals(other + "/bin/java", run("hb_standby").java().getFirst());
    }

    @Test
    void withoutJavaThePackageToInstallIsNamed() throws Exception {
        environment.put("PATH", pathWithoutJava());

        Outcome outcome = run("cl_status", "hbstatus");

        assertEquals(1, outcome.code());
        assertTrue(outcome.output().contains("openjdk-25-jre-headless"), outcome.output());
    }

    /** Coreutils without the Java that this machine may have. */
    private String pathWithoutJava() throws IOException {
        Path bin = Files.createDirectories(folder.resolve("path"));
        for (String tool : List.of("sh", "readlink")) {
            Files.createSymbolicLink(bin.resolve(tool), Path.of("/bin").resolve(tool));
        }
        return bin.toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cl_status", "hb_standby", "hb_takeover", "ha", "heartbeat"})
    void everyLauncherWorksThroughALinkFromAnotherFolder(String name) throws Exception {
        installPrintingJava("jvm/new", "25");
        Path link = link(name);

        List<String> java = run(link, "-V").java();

        assertTrue(java.contains("-Dheartbeat.home=" + folder.resolve("home")), java.toString());
        assertTrue(java.contains("-Dheartbeat.command=" + link), java.toString());
        assertEquals("-V", java.getLast());
    }

    @Test
    void settingsForOtherJavaProgramsAreForgotten() throws Exception {
        installJava("jvm/new", "25", "env");
        environment.put("JAVA_TOOL_OPTIONS", "-javaagent:x");

        assertFalse(run("cl_status").output().contains("-javaagent"));
    }

    @Test
    void anArchiveIsUsedWhereOneWasMade() throws Exception {
        installPrintingJava("jvm/new", "25");
        Path archive = folder.resolve("home/lib/commands.aot");

        assertFalse(run("ha").output().contains("AOTCache"));
        writeArchive(archive);
        assertTrue(run("ha").java().contains("-XX:AOTCache=" + archive));
        environment.put("HEARTBEAT_MAKE_ARCHIVE", "yes");
        assertTrue(run("ha").java().contains("-XX:AOTCacheOutput=" + archive));
        assertTrue(run("ha").java().contains("-XX:-AOTAdapterCaching"), "no CPU-specific code");
    }

    /** With the output of cksum(1) for this content. */
    private static void writeArchive(Path archive) throws IOException {
        Files.writeString(archive, "123456789");
        Files.writeString(Path.of(archive + ".cksum"), "930766865 9\n");
    }

    @Test
    void damagedOrUnfinishedArchiveIsIgnoredSilently() throws Exception {
        installPrintingJava("jvm/new", "25");
        Path archive = folder.resolve("home/lib/heartbeat-daemon.aot");
        Outcome without = run("heartbeat", "-f");
        writeArchive(archive);
        assertTrue(run("heartbeat", "-f").java().contains("-XX:AOTCache=" + archive));

        Files.writeString(archive, "123406789");
        assertEquals(without, run("heartbeat", "-f"));

        Files.delete(archive);
        assertEquals(without, run("heartbeat", "-f"));

        writeArchive(archive);
        Files.delete(Path.of(archive + ".cksum"));
        assertEquals(without, run("heartbeat", "-f"));
    }

    @Test
    void daemonGetsMemoryForTheServersOfALoadBalancer() throws Exception {
        installPrintingJava("jvm/new", "25");
        Path files = Files.createDirectories(folder.resolve("ha.d/conf"));
        environment.put("HA_DIR", files.getParent().toString());

        assertTrue(run("heartbeat", "-f").java().contains("-Xmx48m"));

        Files.writeString(
                files.resolve("large.cf"),
                """
                virtual = 192.0.2.100:80
                \treal=10.0.0.1->10.0.39.15:80 masq
                    real = 10.0.0.1:81 masq 5
                """);
        assertTrue(run("heartbeat", "-f").java().contains("-Xmx88m"));
    }

    @Test
    void incompleteInstallationIsSaidToBeSo() throws Exception {
        installPrintingJava("jvm/new", "25");
        Files.delete(folder.resolve("home/lib/heartbeat4j-1.jar"));

        Outcome outcome = run("cl_status");

        assertEquals(1, outcome.code());
        assertTrue(outcome.output().contains("incomplete"), outcome.output());
    }

    @Test
    void foregroundDaemonIsTheLauncherItself() throws Exception {
        installJava("jvm/new", "25", "echo \"$$ $PPID\"; printf '%s\\n' \"$@\"; exit 6");

        Outcome outcome = run("heartbeat", "-f", "-dd", "-l");

        assertEquals(6, outcome.code());
        List<String> java = outcome.java();
        assertEquals(
                List.of("heartbeat4j.cli.Heartbeat", "-d", "-d", "-l"),
                java.subList(java.size() - 4, java.size()));
        assertTrue(java.contains("-XX:+ExitOnOutOfMemoryError"), java.toString());
        assertTrue(java.contains("-Dheartbeat.ready="), java.toString());
        assertEquals(
                ProcessHandle.current().pid() + "", java.getFirst().split(" ")[1], "parent pid");
    }

    /** Says in a file which process it is, then what the test wants; lives until it is ended. */
    private void installDaemon(String saying) throws IOException {
        installJava(
                "jvm/new",
                "25",
                "for a; do case $a in -Dheartbeat.ready=*) ready=${a#*=} ;; esac; done\n"
                        + "echo $$ >"
                        + folder.resolve("daemon")
                        + "\nps -o sid= -p $$ | tr -d ' ' >"
                        + folder.resolve("session")
                        + "\npwd >"
                        + folder.resolve("pwd")
                        + "\n"
                        + saying);
    }

    @Test
    void startReturnsWhenTheDaemonSaysThatItIsUpAndTheDaemonGoesOn() throws Exception {
        installDaemon("echo up >\"$ready\"; exec sleep 600");

        Outcome outcome = run("heartbeat");
        long pid = Long.parseLong(Files.readString(folder.resolve("daemon")).strip());
        ProcessHandle daemon = ProcessHandle.of(pid).orElseThrow();

        try {
            assertEquals(new Outcome(0, ""), outcome);
            assertTrue(daemon.isAlive());
            assertEquals(pid + "\n", Files.readString(folder.resolve("session")));
            assertEquals("/\n", Files.readString(folder.resolve("pwd")));
            try (Stream<Path> left = Files.list(folder.resolve("tmp"))) {
                assertEquals(List.of(), left.toList());
            }
        } finally {
            daemon.destroyForcibly();
        }
    }

    @Test
    void startOfADaemonThatFailsHasItsExitCodeAndItsWords() throws Exception {
        installDaemon("echo 'ha.cf:3: bad' >&2; exit 6");

        assertEquals(new Outcome(6, "ha.cf:3: bad\n"), run("heartbeat", "-d"));
    }

    @Test
    void reloadStartsOnlyWhatDoesNotRun() throws Exception {
        String reply = "case \"$*\" in *-r) exit $(cat " + folder.resolve("code") + ") ;; esac\n";
        installJava("jvm/new", "25", reply + "echo started; exit 4");

        Files.writeString(folder.resolve("code"), "100");
        assertEquals(new Outcome(4, "started\n"), run("heartbeat", "-r"));
        Files.writeString(folder.resolve("code"), "1");
        assertEquals(new Outcome(1, ""), run("heartbeat", "-r"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-s", "-k", "-V", "-D", "-h", "-C", "-dk", "-R"})
    void switchesThatOnlyAskOrStopNeverStartADaemon(String given) throws Exception {
        installPrintingJava("jvm/new", "25");

        List<String> java = run("heartbeat", given).java();

        assertEquals(given, java.getLast());
        assertFalse(java.contains("-XX:+AlwaysPreTouch"), java.toString());
    }

    @Test
    void strayArgumentStartsNothing() throws Exception {
        installPrintingJava("jvm/new", "25");

        Outcome outcome = run("heartbeat", "stop");

        assertEquals(new Outcome(2, "heartbeat: unexpected argument \"stop\"\n"), outcome);
    }

    @Test
    void scriptsAreCleanInTheEyesOfShellcheck() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/shellcheck")));
        List<String> command = new ArrayList<>(List.of("/usr/bin/shellcheck", "-x"));
        try (Stream<Path> files = Files.list(LAUNCHERS)) {
            files.filter(file -> !file.toString().endsWith(".pl"))
                    .sorted()
                    .forEach(file -> command.add(file.toString()));
        }
        command.add("src/main/deb/heartbeat.init");
        for (String script : List.of("postinst", "prerm", "postrm")) {
            command.add("src/main/deb/control/" + script);
        }
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();

        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals("", output);
        assertEquals(0, process.waitFor());
    }
}
