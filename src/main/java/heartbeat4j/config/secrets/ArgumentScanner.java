package heartbeat4j.config.secrets;

import java.net.URL;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Marks the arguments of one configuration line that may be secret, and records their values. An
 * argument of unknown meaning counts as secret unless it is evidently harmless.
 */
final class ArgumentScanner {
  /** A word with digits and both cases is rather the start of a password that has an "=". */
  static final String VARIABLE =
      "(?!(?!OCF_)(?=[\\w-]*\\d)(?=[\\w-]*[a-z])(?=[\\w-]*[A-Z]))[A-Za-z_][\\w-]{0,59}";

  private static final Pattern ASSIGNMENT =
      Pattern.compile("(?s)-{0,2}(" + VARIABLE + ")=([^=].*)");
  private static final Pattern CUT_LOGIN =
      Pattern.compile("://[^/?:@\\[]*+:(?!\\d*+(?:[/?]|$))([^/?@]++)(?!@)");
  private static final Pattern OPTION = Pattern.compile("--[a-z-]{1,20}|-[A-Za-z0-9]{1,3}");
  private static final Pattern URL = Pattern.compile("(?s)[a-z][a-z0-9+:]*://(?:.*@)?[^/?]*+(.*)");
  private static final Pattern URL_PART = Pattern.compile("(?<==)[^&]++|[^/?&=.]++");
  private static final Pattern LOGIN = Pattern.compile("(?s)[\\w.@-]++[:%/](.+?)(?:@[^@]*)?");
  private static final Pattern PROGRAM = Pattern.compile("[\\w./+-]+");
  private static final Pattern PUBLIC_NAME =
      Pattern.compile(
          "(?i)(?:.*_)?(?:action|address|binary|config|delay|device|directory|fstype"
              + "|groups?|host|hostname|interface|interval|ip|ipaddr|ipport|method"
              + "|netmask|nic|pgdata|pgdba|pgport|plug|port|provider|timeout|user"
              + "|username)");
  private static final Pattern PUBLIC_VALUE = Pattern.compile("[\\w./:,-]*");

  /** A shorter word in a comment is more likely to be part of a sentence than a secret. */
  private static final int PROSE_SECRET_LENGTH_MIN = 7;

  /** A text with more levels of quotation or assignment is masked as a whole. */
  private static final int DEPTH_MAX = 8;

  /** Receives the values that must not appear in other texts either. */
  interface Findings {
    /**
     * Records one value.
     *
     * @param certain whether its name or position identifies it as a secret
     */
    void add(Span value, boolean certain);
  }

  private final PublicWords publicWords;
  private final Findings values;
  private final BitSet masked;

  /** Whether the text may be a sentence, whose words must not be masked throughout the logs. */
  private final boolean prose;

  private final int depth;

  ArgumentScanner(PublicWords publicWords, Findings values, BitSet masked) {
    this(publicWords, values, masked, false, 0);
  }

  private ArgumentScanner(
      PublicWords publicWords, Findings values, BitSet masked, boolean prose, int depth) {
    this.publicWords = publicWords;
    this.values = values;
    this.masked = masked;
    this.prose = prose;
    this.depth = depth;
  }

  /** A scanner for a comment or a quoted text of the same line. */
  ArgumentScanner forProse() {
    return nested(true);
  }

  private ArgumentScanner nested(boolean inProse) {
    return new ArgumentScanner(publicWords, values, masked, inProse, depth + 1);
  }

  PublicWords publicWords() {
    return publicWords;
  }

  /** Masks the text in this line only. */
  void hide(Span text) {
    masked.set(text.start(), text.end());
  }

  /** Masks a value that is known to be secret, here and everywhere else. */
  void markSecret(Span value) {
    hide(value);
    String text = value.text();
    if (!prose || text.length() >= PROSE_SECRET_LENGTH_MIN || !PublicWords.isProse(text)) {
      values.add(value, true);
    }
  }

  /** Masks a value of unknown meaning, unless it is harmless. */
  void markUnknown(Span value) {
    if (publicWords.isHarmless(value.text())) {
      return;
    }
    hide(value);
    if (!prose || !PublicWords.isProse(value.text())) {
      values.add(value, false);
      Matcher login = value.matcher(LOGIN);
      if (login.matches() && !publicWords.isHarmless(login.group(1))) {
        values.add(value.group(login, 1), false);
      }
    }
  }

  /** The position of a password differs between devices, and it may be as simple as "admin". */
  void scanStonithParameters(Span parameters) {
    List<Span> words = parameters.words();
    for (int i = 0; i < words.size(); i++) {
      Span word = words.get(i);
      Matcher assignment = word.matcher(ASSIGNMENT);
      if (assignment.matches() && isKnownName(assignment.group(1))) {
        scanArgument(word);
      } else if (!publicWords.isHostOrPath(word.text()) && !isPort(words, i)) {
        markSecret(word);
      }
    }
  }

  /** As in HOST PORT COMMUNITY. A number at the end may be the password of HOST PASSWORD. */
  private boolean isPort(List<Span> words, int index) {
    return index > 0
        && index < words.size() - 1
        && words.get(index).text().matches("\\d{1,5}")
        && publicWords.isHostOrPath(words.get(index - 1).text());
  }

  private static boolean isKnownName(String name) {
    return PUBLIC_NAME.matcher(name).matches() || name.matches("passw(or)?d|community");
  }

  /** Scans {@code [NAME=VALUE ...] PROGRAM [ARGUMENT ...]}; the command may be quoted. */
  void scanCommand(Span command) {
    List<Span> words = command.shellWords();
    int program = 0;
    while (program < words.size() && words.get(program).matcher(ASSIGNMENT).matches()) {
      scanArgument(words.get(program++));
    }
    List<Span> call = words.subList(program, words.size());
    call = call.size() == 1 ? call.getFirst().unquoted().shellWords() : call;
    boolean hasProgram = !call.isEmpty() && call.getFirst().matcher(PROGRAM).matches();
    call.stream().skip(hasProgram ? 1 : 0).forEach(this::scanArgument);
  }

  void scanArguments(Span arguments) {
    arguments.shellWords().forEach(this::scanArgument);
  }

  void scanArgument(Span argument) {
    Span word = argument.unquoted();
    Matcher assignment = word.matcher(ASSIGNMENT);
    if (depth > DEPTH_MAX) {
      markUnknown(word);
    } else if (assignment.matches()) {
      nested(prose).scanValue(assignment.group(1), word.group(assignment, 2));
    } else if (word.words().size() > 1) {
      scanPhrase(word);
    } else if (word.matcher(URL).matches()) {
      scanRequest(word);
    } else if (!word.matcher(OPTION).matches()) {
      // As in "mysql -pSECRET".
      boolean attached = word.text().matches("-[A-Za-z].+");
      markUnknown(attached ? word.from(word.start() + 2) : word);
    }
  }

  void scanValue(String name, Span value) {
    if (SecretPatterns.isSecretName(name)) {
      markSecret(value.unquoted());
    } else if (!PUBLIC_NAME.matcher(name).matches()
        || !value.unquoted().matcher(PUBLIC_VALUE).matches()) {
      scanArgument(value);
    }
  }

  /** A quoted text may be a passphrase as a whole, or a command that contains a password. */
  private void scanPhrase(Span phrase) {
    markUnknown(phrase);
    phrase.words().forEach(forProse()::scanArgument);
  }

  /** Scans a URL, its path, or a request such as "AUTH x". The path of a webhook is its token. */
  void scanRequest(Span request) {
    if (request.words().size() > 1) {
      scanPhrase(request);
      return;
    }
    request.findAll(CUT_LOGIN).forEach(this::markSecret);
    Matcher url = request.matcher(URL);
    Span path = url.matches() ? request.group(url, 1) : request;
    for (Span part : path.findAll(URL_PART)) {
      if (part.line().startsWith("=", part.start() - 1) || !isPathWord(part.text())) {
        markUnknown(part);
      }
    }
  }

  private static boolean isPathWord(String part) {
    return Arrays.stream(part.split("[_-]", 2)).allMatch(PublicWords::isProse);
  }
}
