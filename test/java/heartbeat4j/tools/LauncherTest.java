package heartbeat4j.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which JVM the launchers start, and with which arguments. */
class LauncherTest extends LauncherLayout {
  @Test
  void toolRunsOnTheFirstJavaThatIsNewEnough() throws Exception {
    installPrintingJava("jvm/a-old", "17.0.15");
    installPrintingJava("jvm/b-new", "25.0.1");

    List<String> java = run("cl_status", "nodestatus", "a b").javaArguments();

    assertEquals(directory.resolve("jvm/b-new/bin/java").toString(), java.getFirst());
    assertEquals(
        List.of("heartbeat4j.tools.ClStatus", "nodestatus", "a b"),
        java.subList(java.size() - 3, java.size()));
    String mainJar = directory.resolve("home/lib/heartbeat4j-1.jar").toString();
    String gson = directory.resolve("home/lib/gson-2.jar").toString();
    String picocli = directory.resolve("home/lib/picocli-1.jar").toString();
    assertTrue(java.contains(String.join(":", mainJar, gson, mainJar, picocli)), java.toString());
  }

  @Test
  void javaLookupPrefersJavaHomeThenTheBundledRuntime() throws Exception {
    Path chosen = installPrintingJava("chosen", "26");
    Path bundled = installPrintingJava("home/runtime", "25");
    installPrintingJava("jvm/other", "25.0.1");

    assertEquals(bundled + "/bin/java", run("ha").javaArguments().getFirst());

    environment.put("JAVA_HOME", chosen.toString());
    assertEquals(chosen + "/bin/java", run("ha").javaArguments().getFirst());
  }

  @Test
  void librariesThatEarlierReleasesLeftBehindAreNotOnTheClassPath() throws Exception {
    installPrintingJava("jvm/new", "25");
    List<String> current = List.of("bcprov-1.87-trimmed", "gson-2.15.0", "jedis-8.0.2");
    List<String> earlier =
        List.of(
            "logback-core-1",
            "bcprov-1.82",
            "bcprov-1.82-trimmed",
            "bcprov-1.86-trimmed",
            "gson-2.13.2",
            "jedis-7.5.3");
    for (List<String> jars : List.of(current, earlier)) {
      for (String jar : jars) {
        Files.writeString(directory.resolve("home/lib/" + jar + ".jar"), "");
      }
    }

    String output = run("ha").output();

    assertEquals(current, current.stream().filter(output::contains).toList(), output);
    assertEquals(List.of(), earlier.stream().filter(output::contains).toList(), output);
  }

  @Test
  void jarOfAnOlderVersionIsNotOnTheClassPath() throws Exception {
    installPrintingJava("jvm/new", "25");
    Files.writeString(directory.resolve("home/lib/heartbeat4j-0-SNAPSHOT.jar"), "");

    String output = run("ha").output();

    assertTrue(output.contains("heartbeat4j-1.jar"), output);
    assertFalse(output.contains("SNAPSHOT"), output);
  }

  @Test
  void outdatedJavaHomeIsSkipped() throws Exception {
    environment.put("JAVA_HOME", installPrintingJava("old", "21.0.2").toString());
    Path other = installPrintingJava("jvm/other", "25-ea");

    assertEquals(other + "/bin/java", run("hb_standby").javaArguments().getFirst());
  }

  @Test
  void withoutJavaThePackageToInstallIsNamed() throws Exception {
    environment.put("PATH", pathWithoutJava());

    Outcome outcome = run("cl_status", "hbstatus");

    assertEquals(1, outcome.code());
    assertTrue(outcome.output().contains("openjdk-25-jre-headless"), outcome.output());
  }

  @Test
  void withoutJavaUnderSudoTheWayToKeepJavaHomeIsNamed() throws Exception {
    environment.put("PATH", pathWithoutJava());
    environment.put("SUDO_USER", "admin");
    String sudo = "sudo --preserve-env=JAVA_HOME ";

    String output = run("ha", "demo").output();

    assertTrue(output.contains(sudo), output);
  }

  /** Returns a PATH that has sh and readlink, but no java. */
  private String pathWithoutJava() throws IOException {
    Path bin = Files.createDirectories(directory.resolve("path"));
    for (String tool : List.of("sh", "readlink")) {
      Files.createSymbolicLink(bin.resolve(tool), Path.of("/bin").resolve(tool));
    }
    return bin.toString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"cl_status", "hb_standby", "hb_takeover", "ha", "heartbeat"})
  void everyLauncherWorksThroughALinkFromAnotherDirectory(String name) throws Exception {
    installPrintingJava("jvm/new", "25");
    Path link = createSymlink(name);

    List<String> java = run(link, "-V").javaArguments();

    assertTrue(java.contains("-Dheartbeat.home=" + directory.resolve("home")), java.toString());
    assertTrue(java.contains("-Dheartbeat.command=" + link), java.toString());
    assertEquals("-V", java.getLast());
  }

  @Test
  void javaToolOptionsIsRemovedFromTheEnvironment() throws Exception {
    installJava("jvm/new", "25", "env");
    environment.put("JAVA_TOOL_OPTIONS", "-javaagent:x");

    assertFalse(run("cl_status").output().contains("-javaagent"));
  }

  @Test
  void aotCacheIsUsedIfItExists() throws Exception {
    installPrintingJava("jvm/new", "25");
    Path aotCache = directory.resolve("home/lib/commands.aot");

    assertFalse(run("ha").output().contains("AOTCache"));
    writeAotCache(aotCache);
    assertTrue(run("ha").javaArguments().contains("-XX:AOTCache=" + aotCache));
    environment.put("HEARTBEAT_MAKE_ARCHIVE", "record");
    Path recorded = directory.resolve("home/lib/training.aot.d/commands.aot");
    List<String> recording = run("ha").javaArguments();
    assertTrue(recording.contains("-XX:AOTCacheOutput=" + recorded), recording.toString());
    assertTrue(recording.contains("-XX:-AOTAdapterCaching"), "no CPU-specific code");
  }

  /** Writes a fake AOT cache, and its checksum file for the installed jars and JVM. */
  private void writeAotCache(Path aotCache) throws Exception {
    Files.writeString(aotCache, "123456789");
    String script = "home=$0; . $home/lib/heartbeat-java.sh; find_java; checksum_of_inputs";
    Outcome inputs = run(Path.of("/bin/sh"), "-c", script, directory + "/home");
    Files.writeString(Path.of(aotCache + ".cksum"), "930766865 9 " + inputs.output());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "home/lib/heartbeat4j-1.jar",
        "home/lib/gson-2.jar",
        "home/lib/heartbeat-java.sh",
        "home/bin/heartbeat",
        "jvm/new/release"
      })
  void aotCacheIsIgnoredAfterAnInputHasChangedEvenWithTheSameSizeAndTime(String input)
      throws Exception {
    installPrintingJava("jvm/new", "25");
    Path file = directory.resolve(input);
    String original = Files.readString(file);
    Files.writeString(file, original + "# 1\n");
    FileTime time = Files.getLastModifiedTime(file);
    Outcome without = run("ha");
    Path aotCache = directory.resolve("home/lib/commands.aot");
    writeAotCache(aotCache);
    assertTrue(run("ha").javaArguments().contains("-XX:AOTCache=" + aotCache));

    Files.writeString(file, original + "# 2\n");
    Files.setLastModifiedTime(file, time);

    assertEquals(without, run("ha"));
  }

  @Test
  void damagedOrIncompleteAotCacheIsIgnoredSilently() throws Exception {
    installPrintingJava("jvm/new", "25");
    Path aotCache = directory.resolve("home/lib/heartbeat-daemon.aot");
    Outcome without = run("heartbeat", "-f");
    writeAotCache(aotCache);
    assertTrue(run("heartbeat", "-f").javaArguments().contains("-XX:AOTCache=" + aotCache));

    Files.writeString(aotCache, "123406789");
    assertEquals(without, run("heartbeat", "-f"));

    Files.delete(aotCache);
    assertEquals(without, run("heartbeat", "-f"));

    writeAotCache(aotCache);
    Files.delete(Path.of(aotCache + ".cksum"));
    assertEquals(without, run("heartbeat", "-f"));
  }

  @Test
  void daemonHeapGrowsWithTheNumberOfRealServers() throws Exception {
    installPrintingJava("jvm/new", "25");
    Path files = Files.createDirectories(directory.resolve("ha.d/conf"));
    environment.put("HA_DIR", files.getParent().toString());

    assertTrue(run("heartbeat", "-f").javaArguments().contains("-Xmx48m"));

    Files.writeString(
        files.resolve("large.cf"),
        """
        virtual = 192.0.2.100:80
        \treal=10.0.0.1->10.0.39.15:80 masq
            real = 10.0.0.1:81 masq 5
        """);
    assertTrue(run("heartbeat", "-f").javaArguments().contains("-Xmx88m"));
  }

  @Test
  void incompleteInstallationIsReported() throws Exception {
    installPrintingJava("jvm/new", "25");
    Files.delete(directory.resolve("home/lib/heartbeat4j-1.jar"));

    Outcome outcome = run("cl_status");

    assertEquals(1, outcome.code());
    assertTrue(outcome.output().contains("incomplete"), outcome.output());
  }

  @Test
  void foregroundDaemonReplacesTheLauncherProcess() throws Exception {
    installJava("jvm/new", "25", "echo \"$$ $PPID\"; printf '%s\\n' \"$@\"; exit 6");

    Outcome outcome = run("heartbeat", "-f", "-dd", "-l");

    assertEquals(6, outcome.code());
    List<String> java = outcome.javaArguments();
    assertEquals(
        List.of("heartbeat4j.cli.Heartbeat", "-d", "-d", "-l"),
        java.subList(java.size() - 4, java.size()));
    assertTrue(java.contains("-XX:+ExitOnOutOfMemoryError"), java.toString());
    assertTrue(java.contains("-Dheartbeat.ready="), java.toString());
    assertEquals(ProcessHandle.current().pid() + "", java.getFirst().split(" ")[1], "parent pid");
  }

  /**
   * Installs a fake daemon that records its PID, session and directory, and then runs the script.
   */
  private void installDaemon(String script) throws IOException {
    installJava(
        "jvm/new",
        "25",
        "for a; do case $a in -Dheartbeat.ready=*) ready=${a#*=} ;; esac; done\n"
            + "echo $$ >"
            + directory.resolve("daemon")
            + "\nps -o sid= -p $$ | tr -d ' ' >"
            + directory.resolve("session")
            + "\npwd >"
            + directory.resolve("pwd")
            + "\n"
            + script);
  }

  @Test
  void startReturnsOnceTheDetachedDaemonIsReady() throws Exception {
    installDaemon("echo up >\"$ready\"; exec sleep 600");

    Outcome outcome = run("heartbeat");
    long pid = Long.parseLong(Files.readString(directory.resolve("daemon")).strip());
    ProcessHandle daemon = ProcessHandle.of(pid).orElseThrow();

    try {
      assertEquals(new Outcome(0, ""), outcome);
      assertTrue(daemon.isAlive());
      assertEquals(pid + "\n", Files.readString(directory.resolve("session")));
      assertEquals("/\n", Files.readString(directory.resolve("pwd")));
      try (Stream<Path> left = Files.list(directory.resolve("tmp"))) {
        assertEquals(List.of(), left.toList());
      }
    } finally {
      daemon.destroyForcibly();
    }
  }

  @Test
  void failedStartReturnsTheDaemonsExitCodeAndOutput() throws Exception {
    installDaemon("echo 'ha.cf:3: bad' >&2; exit 6");

    assertEquals(new Outcome(6, "ha.cf:3: bad\n"), run("heartbeat", "-d"));
  }

  @Test
  void reloadStartsTheDaemonOnlyIfItIsNotRunning() throws Exception {
    String reply = "case \"$*\" in *-r) exit $(cat " + directory.resolve("code") + ") ;; esac\n";
    installJava("jvm/new", "25", reply + "echo started; exit 4");

    Files.writeString(directory.resolve("code"), "100");
    assertEquals(new Outcome(4, "started\n"), run("heartbeat", "-r"));
    Files.writeString(directory.resolve("code"), "1");
    assertEquals(new Outcome(1, ""), run("heartbeat", "-r"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"-s", "-k", "-V", "-D", "-h", "-C", "-dk", "-R"})
  void queryAndStopOptionsNeverStartADaemon(String option) throws Exception {
    installPrintingJava("jvm/new", "25");

    List<String> java = run("heartbeat", option).javaArguments();

    assertEquals(option, java.getLast());
    assertFalse(java.contains("-XX:+AlwaysPreTouch"), java.toString());
  }

  @Test
  void strayArgumentStartsNothing() throws Exception {
    installPrintingJava("jvm/new", "25");

    Outcome outcome = run("heartbeat", "stop");

    assertEquals(new Outcome(2, "heartbeat: unexpected argument \"stop\"\n"), outcome);
  }

  @Test
  void scriptsPassShellcheck() throws Exception {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/shellcheck")));
    List<String> command = new ArrayList<>(List.of("/usr/bin/shellcheck", "-x"));
    try (Stream<Path> files = Files.list(LAUNCHERS)) {
      files
          .filter(file -> !file.toString().endsWith(".pl"))
          .sorted()
          .forEach(file -> command.add(file.toString()));
    }
    command.add("src/main/deb/heartbeat.init");
    command.add("src/main/deb/package-functions.sh");
    for (String script : List.of("postinst", "prerm", "postrm")) {
      command.add("src/main/deb/control/" + script);
    }
    for (String script : List.of("post", "posttrans", "preun", "postun")) {
      command.add("src/main/rpm/" + script);
    }
    command.add("src/main/tar/install.sh");
    command.addAll(List.of(".ci/run", "test/demo", "test/prerequisites.sh", "test/run"));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();

    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertEquals("", output);
    assertEquals(0, process.waitFor());
  }
}
