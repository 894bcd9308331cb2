package heartbeat4j.live.replication;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Shell;
import java.nio.file.Path;

/** Runs shell text on a data node, with the functions of test/lab/administrator.sh. */
final class AdministratorShell {
  private static final String PREAMBLE =
      "version=%s vip=%s step=$0; export PGPASSWORD=%s; . \"$1\"\n"
          .formatted(DatabaseLab.VERSION, DatabaseLab.VIP, DatabaseLab.PASSWORD);
  private static final String FUNCTIONS =
      Path.of("test/lab/administrator.sh").toAbsolutePath().toString();

  private AdministratorShell() {}

  /** The step's name labels its edits and sessions, so that a later call can undo them. */
  static Shell.Output run(LabHost host, String step, String script) {
    return host.run("bash", "-ec", PREAMBLE + script, step, FUNCTIONS);
  }
}
