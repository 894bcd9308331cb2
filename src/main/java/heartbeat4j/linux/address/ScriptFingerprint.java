package heartbeat4j.linux.address;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Identifies an address script and its features from its text.
 *
 * @param fingerprint the hash of the text without comment lines and indentation; empty if the file
 *     cannot be read
 * @param supportsVariables whether the text, including comments, mentions the daemon's address
 *     variables
 */
record ScriptFingerprint(String fingerprint, boolean supportsVariables) {
  private static final ScriptFingerprint NONE = new ScriptFingerprint("", false);

  /** Far more than a script needs; the rest of a file is ignored. */
  private static final int BYTES_MAX = 1 << 18;

  /** More than there are script names; the cache is cleared at this size. */
  private static final int CACHE_MAX = 100;

  private static final String STATE = "unix:ctime,ino,size";
  private static final Pattern SPACE = Pattern.compile("[ \t]+");

  private record Known(Map<String, Object> state, ScriptFingerprint text) {}

  /** Cached because every operation on every address needs a fingerprint. */
  private static final Map<Path, Known> CACHE = new ConcurrentHashMap<>();

  /** Returns the fingerprint of the file's current content. */
  static ScriptFingerprint of(Path script) {
    try {
      Map<String, Object> state = Files.readAttributes(script, STATE);
      Known known = CACHE.get(script);
      if (known != null && known.state().equals(state)) {
        return known.text();
      }
      try (InputStream file = Files.newInputStream(script)) {
        ScriptFingerprint text = read(file);
        if (CACHE.size() >= CACHE_MAX) {
          CACHE.clear();
        }
        CACHE.put(script, new Known(state, text));
        return text;
      }
    } catch (IOException _) {
      return NONE;
    }
  }

  /** Returns the fingerprint of the original in the jar, whatever is installed on disk. */
  static ScriptFingerprint ofBundled(String name) {
    try (InputStream file = ScriptFingerprint.class.getResourceAsStream("/resource.d/" + name)) {
      return file == null ? NONE : read(file);
    } catch (IOException _) {
      return NONE;
    }
  }

  private static ScriptFingerprint read(InputStream file) throws IOException {
    String text = new String(file.readNBytes(BYTES_MAX), StandardCharsets.ISO_8859_1);
    String code =
        text.lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .map(line -> SPACE.matcher(line).replaceAll(" "))
            .collect(Collectors.joining("\n", "", "\n"));
    return new ScriptFingerprint(sha256Hex(code), text.contains(AddressResource.VARIABLE_PREFIX));
  }

  private static String sha256Hex(String code) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      return HexFormat.of().formatHex(digest.digest(code.getBytes(StandardCharsets.ISO_8859_1)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the JVM lacks SHA-256", e);
    }
  }
}
