package heartbeat4j.config.secrets;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Masks the secrets in a changed line. Unlike a report, it leaves comments and the ordinary words
 * of scripts readable, because the operator must review them.
 */
public final class DiffMasker {
  /** As in mysql -p, ipmitool -P, curl -su, redis-cli -a and ldapsearch -w. */
  private static final Pattern LOGIN_OPTION =
      Pattern.compile(
          "(?<![\\w-])(?:-[A-Za-z]{1,4}u +|-[pPuUaw] *"
              + "|--(?:proxy-)?(?:user|auth|pass|token|secret)[\\w-]*[ =]+)"
              + "(?!-|\"?\\$)("
              + Span.SHELL_WORD
              + ")");

  /** PostgreSQL's clients take no password as an argument, and their -p is the port. */
  private static final Pattern DATABASE_PORT =
      Pattern.compile("\\b(?:pg_isready|psql)(?: +[\\w./-]++){0,20}? +-p *(\\d{1,5})(?![^\\s\"'])");

  private static final Pattern URL = Pattern.compile("https?://[^\\s\"']+");
  private static final Pattern COMMENT = Pattern.compile("#[#\\s]*+(.+)");

  private DiffMasker() {}

  /** Masks one line of a file; the names of the nodes stay readable. */
  public static String mask(ConfigFormat format, String text, List<String> nodes) {
    PublicWords words = new PublicWords(nodes, List.of(), List.of());
    BitSet masked = new BitSet();
    ArgumentScanner scanner = new ArgumentScanner(words, (_, _) -> {}, masked);
    Span line = Span.of(text);
    SecretPatterns.CONFIGURATION.findSecrets(line).forEach(scanner::hide);
    line.findAll(URL).forEach(scanner::scanRequest);
    List<Span> ports = line.findAll(DATABASE_PORT);
    line.findAll(LOGIN_OPTION).stream()
        .filter(it -> ports.stream().noneMatch(port -> port.start() == it.start()))
        .filter(it -> !words.isHostOrPath(it.unquoted().text()))
        .forEach(scanner::hide);
    if (format == ConfigFormat.HA_CF) {
      Span code = Masker.withoutComment(ConfigFormat.HA_CF, line);
      ConfigFormat.HA_CF.scan(code, scanner, false);
      line.from(code.end())
          .findAll(COMMENT)
          .forEach(it -> ConfigFormat.HA_CF.scan(it, scanner, true));
    }
    ports.forEach(port -> masked.clear(port.start(), port.end()));
    return Masker.replace(text, masked, Map.of());
  }
}
