package heartbeat4j.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the README's two commands on a machine that consists of shell scripts. Its Maven and its
 * demo print which user runs them, and with which JDK.
 */
class ReadmeCommandsTest extends LauncherLayout {
  private static final String DEMO = "test/demo";
  private static final String TESTS = "test/run";
  private static final List<String> REAL_TOOLS =
      List.of("dirname", "env", "fold", "grep", "readlink", "rm", "sed", "sort");

  private Path jdk;

  @BeforeEach
  void installMachine() throws IOException {
    for (String file :
        List.of(DEMO, TESTS, "test/prerequisites.sh", "src/main/launcher/heartbeat-java.sh")) {
      Path copy = directory.resolve("clone").resolve(file);
      Files.createDirectories(copy.getParent());
      Files.copy(Path.of(file), copy, StandardCopyOption.COPY_ATTRIBUTES);
    }
    Path path = Files.createDirectories(directory.resolve("path"));
    for (String tool : REAL_TOOLS) {
      script("path/" + tool, "exec /usr/bin/" + tool + " \"$@\"");
    }
    for (String tool : List.of("chown", "hostname", "ip", "nsenter", "setsid", "unshare")) {
      script("path/" + tool, "");
    }
    script("path/id", "echo $USER_ID");
    script("path/dpkg-query", "echo install ok installed");
    script("clone/target/heartbeat/bin/ha", "echo \"ha $* as $USER_ID with $JAVA_HOME\"");
    installMaven("opt/maven", "3.10.0");
    installJdk("jvm/a-default", "17.0.15");
    jdk = installJdk("jvm/b-new", "25.0.1");
    environment.put("HEARTBEAT_MAVEN_DIR", directory.resolve("opt").toString());
    environment.put("PATH", path + ":" + directory.resolve("jvm/a-default/bin"));
    environment.put("USER_ID", "0");
  }

  @Test
  void readmeAndCiRunTheseCommands() throws IOException {
    assertTrue(Files.readAllLines(Path.of("README.md")).containsAll(List.of(DEMO, TESTS)));
    assertTrue(Files.readAllLines(Path.of(".ci/run")).contains(TESTS));
  }

  @ParameterizedTest
  @ValueSource(strings = {DEMO, TESTS})
  void rootNeedsNeitherSudoNorJavaHome(String command) throws Exception {
    assertSucceedsWith("mvn as 0 with " + jdk, type(command));
  }

  @Test
  void testsSayWhyTheyAskSudoAndKeepTheJdk() throws Exception {
    becomeUserWithSudo();

    Outcome outcome = type(TESTS);

    assertTrue(outcome.output().startsWith("The live tests need root, to "), outcome.output());
    assertSucceedsWith("mvn as 0 with " + jdk, outcome);
  }

  @Test
  void userWithoutSudoGetsTheTestsThatNeedNoRoot() throws Exception {
    environment.put("USER_ID", "1000");
    assertSucceedsWith("mvn as 1000", type(TESTS));

    script("path/sudo", "exit 1");
    assertSucceedsWith("mvn as 1000", type(TESTS));
  }

  @Test
  void suiteThatNeedsRootIsRefusedWithoutIt() throws Exception {
    environment.put("USER_ID", "1000");

    Outcome outcome = type(TESTS, "--vm");

    assertEquals(2, outcome.code());
    assertTrue(outcome.output().endsWith("--vm needs root\n"), outcome.output());
  }

  @Test
  void demoDoesNotUseSudoWhereAUserNamespaceWorks() throws Exception {
    becomeUserWithSudo();

    Outcome outcome = type(DEMO, "--fast");

    assertSucceedsWith("ha demo --fast as 1000 with " + jdk, outcome);
    assertFalse(outcome.output().contains("sudo"), outcome.output());
  }

  @Test
  void demoUsesSudoWhereUserNamespacesAreForbidden() throws Exception {
    becomeUserWithSudo();
    script(
        "clone/target/heartbeat/bin/ha", "[ $USER_ID = 0 ] || exit 4; echo \"ha with $JAVA_HOME\"");

    Outcome outcome = type(DEMO);

    assertSucceedsWith("needs root to create its namespaces", outcome);
    assertSucceedsWith("ha with " + jdk, outcome);
  }

  @Test
  void missingToolOfTheDemoIsNamedBeforeTheBuild() throws Exception {
    environment.put("USER_ID", "1000");
    Files.delete(directory.resolve("path/unshare"));

    Outcome outcome = type(DEMO);

    assertEquals(4, outcome.code());
    assertTrue(outcome.output().endsWith("apt-get install util-linux\n"), outcome.output());
  }

  @Test
  void missingToolOfTheDemoIsInstalledThroughSudo() throws Exception {
    becomeUserWithSudo();
    Files.delete(directory.resolve("path/unshare"));
    script("path/apt-get", "echo \"apt-get $* as $USER_ID\"");

    Outcome outcome = type(DEMO);

    assertSucceedsWith("util-linux as 0", outcome);
    assertSucceedsWith("ha demo as 1000", outcome);
  }

  @ParameterizedTest
  @ValueSource(strings = {DEMO, TESTS})
  void firstLinesSayHowToGetAJdkAndMaven(String command) throws Exception {
    Files.delete(jdk.resolve("bin/javac"));
    Files.delete(directory.resolve("opt/maven/bin/mvn"));
    installMaven("opt/old", "3.9.16");

    Outcome outcome = type(command);

    assertTrue(outcome.code() != 0 && outcome.output().startsWith("No JDK 25"), outcome.output());
    assertTrue(outcome.output().contains("https://adoptium.net"), outcome.output());
    assertTrue(outcome.output().contains("https://maven.apache.org"), outcome.output());
    assertFalse(outcome.output().contains("mvn as"), outcome.output());
  }

  @Test
  void outdatedJavaHomeAndMavenAreSkipped() throws Exception {
    environment.put("JAVA_HOME", directory.resolve("jvm/a-default").toString());
    installMaven("old", "3.8.7");
    environment.merge("PATH", ":" + directory.resolve("old/bin"), String::concat);

    assertSucceedsWith("mvn as 0 with " + jdk + " 3.10.0", type(DEMO));
  }

  private static void assertSucceedsWith(String text, Outcome outcome) {
    assertEquals(0, outcome.code(), outcome.output());
    assertTrue(outcome.output().contains(text), outcome.output());
  }

  private Outcome type(String command, String... arguments) throws Exception {
    return run(directory.resolve("clone").resolve(command), arguments);
  }

  /** Like the real sudo, this one clears the environment. */
  private void becomeUserWithSudo() throws IOException {
    environment.put("USER_ID", "1000");
    script("path/sudo", "[ \"$1\" = -n ] || exec env -i USER_ID=0 \"$@\"");
  }

  private Path installJdk(String name, String version) throws IOException {
    script(name + "/bin/javac", "");
    return installJava(name, version, "");
  }

  private void installMaven(String name, String version) throws IOException {
    script(
        name + "/bin/mvn",
        """
        [ "$2" != --version ] || { echo Apache Maven %s; exit; }
        echo "mvn as $USER_ID with $JAVA_HOME" %s
        """
            .formatted(version, version));
  }

  private void script(String name, String text) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + text + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }
}
