package heartbeat4j.config;

import heartbeat4j.config.model.HostFacts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Configurations with the verdict of Heartbeat 3.0.6, one file for each case.
 *
 * <p>A case starts with {@code key: value} lines: {@code what} it tests, Heartbeat's {@code
 * verdict}, the {@code stage} that Heartbeat reached, and an optional {@code note}. Each line
 * {@code ==> NAME} then starts a section with the contents of that file; a missing section is a
 * missing file. In a section, {@code %XX} is the byte XX, and {@code %} at the end of a line
 * removes the newline.
 */
public final class Corpus {
  private static final Path DIRECTORY = Path.of("test/config/corpus").toAbsolutePath();
  private static final Path DIFFERENCES = Path.of("test/config/differences.txt");
  private static final Pattern VERDICT = Pattern.compile("(?m)^verdict: (accept|reject)$");
  private static final Pattern ESCAPE = Pattern.compile("%(?:(\\p{XDigit}{2})|\n)");

  private Corpus() {}

  /**
   * One case.
   *
   * @param accepted whether Heartbeat accepted it
   * @param sections the decoded contents by name, with one character for each byte
   */
  public record Case(String name, boolean accepted, Map<String, String> sections) {
    public Optional<String> text(String file) {
      return Optional.ofNullable(sections.get(file));
    }

    public ConfigFiles files() {
      return new ConfigFiles(text("ha.cf"), text("authkeys"), text("haresources"));
    }

    public OptionalInt mode() {
      return text("mode")
          .map(mode -> OptionalInt.of(Integer.parseInt(mode.strip(), 8)))
          .orElse(OptionalInt.empty());
    }

    /** The host, changed as the shell commands of the case's setup section change it. */
    FakeHostFacts host() {
      FakeHostFacts host = new FakeHostFacts();
      host.nodeinfo = text("nodeinfo");
      mode().ifPresent(mode -> host.authkeys = keys(mode, "root"));
      for (String line : text("setup").orElse("").split("\n")) {
        if (line.contains("chmod 644") && line.endsWith("/etc/ha.d/authkeys")) {
          host.authkeys = keys(0644, "root");
        } else if (line.equals("chown nobody /etc/ha.d/authkeys")) {
          host.authkeys = keys(0600, "nobody");
        } else if (line.endsWith(">>/etc/hosts")) {
          String[] entry = line.split("'")[1].split(" ");
          host.hosts.put(entry[1], FakeHostFacts.address(entry[0]));
        } else if (line.startsWith("mount --bind") && line.endsWith("/dev/ttyS0")) {
          host.files.put("/dev/ttyS0", HostFacts.FileKind.TERMINAL);
        }
      }
      return host;
    }

    private static Optional<HostFacts.Entry> keys(int mode, String owner) {
      return Optional.of(FakeHostFacts.entry(0100000 | mode, owner, "root"));
    }

    @Override
    public String toString() {
      return name;
    }
  }

  public static List<Case> cases() {
    try (Stream<Path> files = Files.list(DIRECTORY)) {
      List<Case> cases = new ArrayList<>();
      for (Path file : files.toList()) {
        String name = file.getFileName().toString().replaceFirst("\\.txt$", "");
        cases.add(parse(name, Files.readString(file)));
      }
      cases.sort(Comparator.comparing(Case::name));
      return cases;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Case parse(String name, String text) {
    String[] parts = text.split("(?m)^==> ");
    Matcher verdict = VERDICT.matcher(parts[0]);
    if (!verdict.find()) {
      throw new IllegalArgumentException(name + " has no verdict: accept or reject");
    }
    Map<String, String> sections = new TreeMap<>();
    for (int i = 1; i < parts.length; i++) {
      String[] section = parts[i].split("\n", 2);
      sections.put(section[0], ESCAPE.matcher(section[1]).replaceAll(Corpus::unescape));
    }
    return new Case(name, verdict.group(1).equals("accept"), sections);
  }

  private static String unescape(MatchResult escape) {
    return escape.group(1) == null
        ? ""
        : Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 16)));
  }

  /**
   * Returns our verdict by case name, for the cases where it deliberately differs from Heartbeat's.
   */
  public static Map<String, Boolean> differences() {
    Map<String, Boolean> differences = new TreeMap<>();
    try {
      for (String line : Files.readAllLines(DIFFERENCES)) {
        if (!line.isBlank() && !line.startsWith("#")) {
          String[] words = line.split("\\s+", 3);
          differences.put(words[0], words[1].equals("accept"));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return differences;
  }
}
