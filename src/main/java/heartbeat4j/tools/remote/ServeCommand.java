package heartbeat4j.tools.remote;

import java.io.PrintStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code ha serve}: the remote end of the commands that use ssh. */
@Command(name = "serve", hidden = true, description = "Answer another node's ha command.")
public final class ServeCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    PrintStream replies = System.out;
    // Other output would corrupt the replies.
    System.setOut(System.err);
    try (Services services = ((Services.Provider) spec.root().userObject()).newServices()) {
      services.serve(System.in, replies);
    }
  }
}
