package heartbeat4j.linux;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartbeat4j.protocol.model.ShellWords;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Passes configuration text, in which each character stands for one byte, to the operating system.
 * The JDK would convert file names and arguments with the charset of the locale instead.
 */
public final class ByteText {
  private static final Path ROOT = Path.of("/");

  private ByteText() {}

  /** Text with characters that cannot stand for bytes, such as script output, becomes UTF-8. */
  public static byte[] toBytes(String text) {
    return text.getBytes(text.chars().allMatch(c -> c <= 0xff) ? ISO_8859_1 : UTF_8);
  }

  /** The file with exactly these bytes as its name; only a URI can express that. */
  public static Path toPath(String name) {
    if (isAscii(name)) {
      return Path.of(name);
    }
    String escaped = HexFormat.of().withPrefix("%").formatHex(toBytes(name));
    String relative = escaped.replaceAll("(%2f)+", "/").replaceAll("^/|/$", "");
    Path path = Path.of(URI.create("file:///" + relative));
    return name.startsWith("/") ? path : path.subpath(0, path.getNameCount());
  }

  /** As {@link Path#resolve(String)}, for a name as in {@link #toPath}. */
  public static Path resolve(Path directory, String name) {
    return directory.resolve(toPath(name));
  }

  /** The inverse of {@link #toPath}. */
  public static String of(Path path) {
    if (isAscii(path.toString())) {
      return path.toString();
    }
    String escaped = ROOT.resolve(path).toUri().getRawPath().replaceFirst("/$", "");
    String name = URLDecoder.decode(escaped.replace("+", "%2B"), ISO_8859_1);
    return path.isAbsolute() ? name : name.substring(1);
  }

  /** Quotes each word for a shell, and joins them with spaces. */
  public static String toShellWords(Collection<String> words) {
    return words.stream()
        .map(word -> new String(toBytes(word), ISO_8859_1))
        .map(ShellWords::quote)
        .collect(Collectors.joining(" "));
  }

  /** A command in ASCII that executes this one with exactly these bytes as its words. */
  public static List<String> toCommand(List<String> words) {
    if (words.stream().allMatch(ByteText::isAscii)) {
      return words;
    }
    String escaped =
        toShellWords(words)
            .chars()
            .mapToObj(c -> "\\0" + Integer.toOctalString(c))
            .collect(Collectors.joining());
    return List.of("/bin/sh", "-c", "eval \"exec $(printf %b \"$1\")\"", "sh", escaped);
  }

  private static boolean isAscii(String text) {
    return text.chars().allMatch(c -> c < 0x80);
  }
}
