package heartbeat4j.live.lab;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The Java programs in test/lab, compiled once instead of at every start. */
public enum LabTool {
  CLOUD("Cloud"),
  RELAY("Relay");

  private static final Path JDK = Path.of(System.getProperty("java.home"), "bin");
  private static final String CLASSES = Path.of("target/lab-classes").toAbsolutePath().toString();

  /** The optimizing compiler costs these short runs more CPU time than it saves. */
  private static final List<String> JVM_OPTIONS =
      List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData");

  private static boolean compiled;

  private final String mainClass;

  LabTool(String mainClass) {
    this.mainClass = mainClass;
  }

  public String[] command(String... arguments) {
    compile();
    List<String> command = new ArrayList<>(List.of(JDK.resolve("java").toString()));
    command.addAll(JVM_OPTIONS);
    command.addAll(List.of("-cp", CLASSES, mainClass));
    command.addAll(List.of(arguments));
    return command.toArray(String[]::new);
  }

  private static synchronized void compile() {
    if (compiled) {
      return;
    }
    List<String> command = new ArrayList<>(List.of(JDK.resolve("javac").toString()));
    JVM_OPTIONS.forEach(option -> command.add("-J" + option));
    command.addAll(List.of("-d", CLASSES));
    for (LabTool tool : values()) {
      command.add(Lab.DIRECTORY.resolve(tool.mainClass + ".java").toString());
    }
    Shell.run(command).mustSucceed();
    compiled = true;
  }
}
