package heartbeat4j.daemon.config;

import heartbeat4j.config.model.Capability;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The capability sets of a process. What cannot be read counts as granted. */
public record ProcessCapabilities(boolean root, long effective, long bounding) {
  private static final Pattern ROOT = Pattern.compile("(?m)^Uid:\\s+\\d+\\s+0\\s");

  public static ProcessCapabilities ofThisProcess() {
    try {
      return parse(Files.readString(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1));
    } catch (IOException _) {
      return parse("");
    }
  }

  /** From the text of /proc/PID/status. */
  static ProcessCapabilities parse(String status) {
    return new ProcessCapabilities(
        ROOT.matcher(status).find(), parseSet(status, "CapEff"), parseSet(status, "CapBnd"));
  }

  private static long parseSet(String status, String name) {
    Matcher line = Pattern.compile("(?m)^" + name + ":\\s+(\\p{XDigit}{1,16})$").matcher(status);
    return line.find() ? Long.parseUnsignedLong(line.group(1), 16) : -1;
  }

  public boolean lacks(Capability capability) {
    return !capability.isIn(effective);
  }

  /** An ordinary user may check the files for a daemon that root will start. */
  boolean lacksAsRoot(Capability capability) {
    return !capability.isIn(root ? effective : bounding);
  }
}
