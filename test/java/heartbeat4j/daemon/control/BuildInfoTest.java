package heartbeat4j.daemon.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the build's script on small repositories, and checks how the result is described. */
class BuildInfoTest {
  private static final String CREATE_REPOSITORY =
      """
      mkdir -p clone/src/build
      cp "$BUILD/build-info.sh" "$BUILD/.gitattributes" clone/src/build
      cd clone
      echo original >pom.xml
      git init -q -b main
      git add .
      git -c user.name=test -c user.email=test@example.org commit -q -m first
      git rev-parse HEAD
      """;

  @TempDir Path directory;
  private String commit;

  @BeforeEach
  void createRepository() throws Exception {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/git")), "git is not installed");
    commit = shell(CREATE_REPOSITORY).strip();
  }

  @Test
  void onlyAReleaseBuildIsARelease() throws Exception {
    shell("touch clone/build.log");

    assertEquals("release, commit " + commit, build("clone", "release"));
    assertEquals("development build, commit " + commit, build("clone", "development"));
  }

  @Test
  void changedOrNewSourceMakesADevelopmentBuild() throws Exception {
    String modified = "development build, commit " + commit + " with uncommitted changes";

    shell("touch clone/src/New.java");
    assertEquals(modified, build("clone", "release"));

    shell("rm clone/src/New.java; echo changed >clone/pom.xml");
    assertEquals(modified, build("clone", "release"));
  }

  @Test
  void worktreeAndArchiveNameTheirOwnCommit() throws Exception {
    shell(
        """
        cd clone
        git worktree add -q --detach ../worktree
        git archive --prefix=archive/ HEAD | tar -x
        git -c user.name=test -c user.email=test@example.org commit -q --allow-empty -m next
        """);

    assertEquals("release, commit " + commit, build("worktree", "release"));
    assertEquals("release, commit " + commit, build("clone/archive", "release"));
  }

  @Test
  void sourceWithoutACommitIsNoRelease() throws Exception {
    shell("rm -rf clone/.git");

    assertEquals("development build, commit unknown", build("clone", "release"));
  }

  @Test
  void rootBuildsInTheCloneOfAnotherUserAndChangesNoOwner() throws Exception {
    assumeTrue(System.getProperty("user.name").equals("root"), "needs root");
    shell("chown -R nobody clone; touch -d yesterday clone/pom.xml");

    assertEquals("release, commit " + commit, build("clone", "release"));
    assertEquals("", shell("find clone -user root"));
  }

  private String build(String source, String kind) throws Exception {
    Path file = directory.resolve("classes/build.properties");
    shell("cd %s; sh src/build/build-info.sh %s '%s'".formatted(source, kind, file));
    Properties properties = new Properties();
    try (InputStream in = Files.newInputStream(file)) {
      properties.load(in);
    }
    return BuildInfo.of(properties).describe();
  }

  private String shell(String script) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-ec", script)
            .directory(directory.toFile())
            .redirectErrorStream(true);
    // Neither the developer's Git settings nor a surrounding Git hook may affect the result.
    builder.environment().clear();
    builder.environment().put("PATH", "/usr/bin:/bin");
    builder.environment().put("GIT_CONFIG_NOSYSTEM", "1");
    builder.environment().put("BUILD", Path.of("src/build").toAbsolutePath().toString());
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output;
  }
}
