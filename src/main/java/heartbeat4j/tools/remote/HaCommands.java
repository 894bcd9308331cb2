package heartbeat4j.tools.remote;

import java.util.List;

/** The service that runs an {@code ha} command on a node, without starting another JVM. */
public interface HaCommands {
  /** The exit code, with standard output and standard error in one text. */
  record Output(int exit, String text) {}

  Output run(List<String> arguments);
}
