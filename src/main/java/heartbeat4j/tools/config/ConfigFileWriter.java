package heartbeat4j.tools.config;

import heartbeat4j.config.ConfigFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes configuration files into a directory, all or none, without losing existing files. */
final class ConfigFileWriter {
  private static final int KEY_BYTES = 32;
  private static final Pattern KEY = Pattern.compile("(?m)^1 sha256 ([0-9a-f]{64})$");

  private final Path directory;
  private final boolean force;

  ConfigFileWriter(Path directory, boolean force) {
    this.directory = directory;
    this.force = force;
  }

  /** Reuses the key of an earlier import, because other nodes may already have it. */
  String existingOrNewKey() {
    Matcher key = KEY.matcher(readExisting(ConfigFiles.AUTHKEYS));
    if (key.find()) {
      return key.group(1);
    }
    byte[] newKey = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(newKey);
    return HexFormat.of().formatHex(newKey);
  }

  private String readExisting(String name) {
    try {
      return ConfigFiles.decode(Files.readAllBytes(directory.resolve(name)));
    } catch (IOException _) {
      return "";
    }
  }

  /** Returns the problems; if an existing file conflicts, nothing is written. */
  List<String> write(Map<String, String> files) {
    List<String> problems = new ArrayList<>();
    files.forEach((name, text) -> {
      boolean conflicts = Files.exists(directory.resolve(name)) && !readExisting(name).equals(text);
      if (conflicts && !force) {
        problems.add(
            directory.resolve(name)
                + " already exists with different contents; choose another"
                + " directory with -o, or replace it with --force");
      }
    });
    if (!problems.isEmpty()) {
      return problems;
    }
    try {
      Files.createDirectories(directory);
      for (var file : files.entrySet()) {
        write(file.getKey(), file.getValue());
      }
    } catch (IOException e) {
      problems.add(directory + " cannot be written: " + e);
    }
    return problems;
  }

  /** Sets the mode at creation, so that the key is never readable by others. */
  private void write(String name, String text) throws IOException {
    String defaultMode = text.startsWith("#!") ? "rwxr-xr-x" : "rw-r--r--";
    String mode = name.equals(ConfigFiles.AUTHKEYS) ? "rw-------" : defaultMode;
    var permissions = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode));
    Path temporaryFile = Files.createTempFile(directory, "." + name, "", permissions);
    try {
      Files.write(temporaryFile, text.getBytes(StandardCharsets.ISO_8859_1));
      Files.setPosixFilePermissions(temporaryFile, PosixFilePermissions.fromString(mode));
      Files.move(temporaryFile, directory.resolve(name), StandardCopyOption.REPLACE_EXISTING);
    } finally {
      Files.deleteIfExists(temporaryFile);
    }
  }

  @Override
  public String toString() {
    return directory.toString();
  }
}
