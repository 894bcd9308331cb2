package heartbeat4j.tools.config;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import picocli.CommandLine;

/** Checks several directories and prints the exit code and the name of each. */
public final class CheckMain {
  private CheckMain() {}

  public static void main(String[] folders) {
    for (String directory : folders) {
      int exit =
          new CommandLine(new CheckCommand())
              .setOut(new PrintWriter(new StringWriter()))
              .execute("--dir", directory);
      System.out.println(exit + " " + Path.of(directory).getFileName());
    }
  }
}
