package heartbeat4j.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.linux.Libc;
import heartbeat4j.linux.address.ScriptCall;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The launcher as process 1 of a PID namespace. */
@Tag("lab")
class ContainerLauncherIT extends LauncherLayout {
  /** Like a JVM, Perl reaps only the processes that it has started. */
  private static final String DAEMON =
      """
      exec perl -e '
          $SIG{ALRM} = sub { die "timed out" };
          alarm 50;
          sub pause { select undef, undef, undef, 0.02 }
          chomp($orphan = `sleep 600 >/dev/null & echo \\$!`);
          kill "KILL", $orphan;
          pause while -e "/proc/$orphan";
          for $signal (qw(HUP INT USR1 USR2 TERM)) {
              $SIG{$signal} = sub { $received{$_[0]} = 1 };
              kill $signal, 1;
              pause until $received{$signal};
              print "$signal ";
          }
          exit 70'
      """;

  @Test
  void orphansAreReapedAndSignalsAndTheExitCodeArePassedOn() throws Exception {
    ScriptCall.assumeAvailable(Libc.effectiveUserId() == 0, "root, to create a PID namespace,");
    installJava("jvm/new", "25", DAEMON);
    String launcher = directory.resolve("home/bin/heartbeat").toString();

    // A shell cannot trap a signal that the test's own caller ignores.
    Outcome outcome =
        run(
            Path.of("unshare"),
            "--pid",
            "--kill-child",
            "--mount-proc",
            "env",
            "--default-signal",
            launcher,
            "-f");

    assertEquals(new Outcome(70, "HUP INT USR1 USR2 TERM "), outcome);
  }
}
