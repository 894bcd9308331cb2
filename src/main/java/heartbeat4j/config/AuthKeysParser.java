package heartbeat4j.config;

import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.AuthKeys;
import heartbeat4j.config.model.AuthKeys.Method;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.ConfigText.Piece;
import heartbeat4j.config.model.Heartbeat3Notes;
import heartbeat4j.config.syntax.ValueParser;
import heartbeat4j.config.syntax.ValueParser.Int;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Parses authkeys. Messages never quote the file, because any token may be a misplaced secret. */
public final class AuthKeysParser {
  private static final int KEY_LENGTH_SHORT = 16;
  private static final String SCANF_WHITESPACE = " \t\n\r\f\u000b";

  private final String file;
  private final Problems problems;
  private final Map<Integer, AuthKeys.Key> keys = new TreeMap<>();
  private boolean keyLineFailed;

  /** The key number of the last auth line; negative before the first one. */
  private int selectedKeyNumber = -1;

  private Place selectedAt;

  /** The signing key: the last key that was defined below an auth line that selects it. */
  private int signingKeyNumber = -1;

  private AuthKeysParser(String file, Problems problems) {
    this.file = file;
    this.problems = problems;
    this.selectedAt = problems.at(file, 0);
  }

  public static Optional<AuthKeys> parse(String file, String text, Problems problems) {
    AuthKeysParser parser = new AuthKeysParser(file, problems);
    ConfigText.splitLines(text).forEach(parser::parseLine);
    return parser.validateAndBuild();
  }

  private void parseLine(Piece piece) {
    Place place = problems.at(file, piece.line());
    String line = ConfigText.withoutLeadingWhitespace(piece.text());
    if (line.isEmpty() || line.startsWith("#")) {
      return;
    }
    if (piece.overflow()) {
      place.error("longer than %d bytes; shorten the line", ConfigText.PIECE_BYTES_MAX);
      keyLineFailed = true;
    } else if (line.startsWith("a")) {
      parseAuthLine(place, line);
    } else {
      parseKeyLine(place, line);
    }
  }

  private void parseAuthLine(Place place, String line) {
    String tail = line.startsWith("auth") ? line.substring("auth".length()) : "";
    Int number = ValueParser.parseInt(ConfigText.withoutLeading(SCANF_WHITESPACE, tail));
    if (!number.present()) {
      place.error(
          "this line starts with \"a\" but is not \"auth NUMBER\"; write for example"
              + " \"auth 1\", or start a comment with #");
      selectedAt = place;
      keyLineFailed = true;
      return;
    }
    if (SCANF_WHITESPACE.indexOf(tail.charAt(0)) < 0) {
      place.note(
          "\"auth%d\" is read as \"auth %d\"; add the space", number.value(), number.value());
    }
    selectedKeyNumber = number.value();
    selectedAt = place;
  }

  private void parseKeyLine(Place place, String line) {
    Int number = ValueParser.parseInt(line);
    List<String> tokens = splitWords(number.tail());
    Method method = tokens.isEmpty() ? null : Method.named(tokens.getFirst()).orElse(null);
    if (!number.present()) {
      place.error(
          "expected \"auth NUMBER\" or \"NUMBER METHOD KEY\"; write for example \"1"
              + " sha1 SECRET\", or start a comment with #");
    } else if (number.value() < 0 || number.value() > AuthKeys.NUMBER_MAX) {
      place.error("key number %d is not between 0 and %d", number.value(), AuthKeys.NUMBER_MAX);
    } else if (tokens.isEmpty()) {
      place.error("key %d has no method; write \"%d sha1 SECRET\"", number.value(), number.value());
    } else if (method == null) {
      place.error(
          "key %d has an unknown method%s; valid methods are %s, in lower case",
          number.value(), suggestMethod(tokens.getFirst()), methodNames());
    } else if (validateSecret(place, number.value(), method, tokens)) {
      addKey(place, number.value(), method, tokens);
      return;
    }
    keyLineFailed = true;
  }

  private static List<String> splitWords(String text) {
    return Arrays.stream(text.split("[" + SCANF_WHITESPACE + "]+"))
        .filter(token -> !token.isEmpty())
        .toList();
  }

  private static String suggestMethod(String token) {
    return ConfigText.didYouMean(
            token, Arrays.stream(Method.values()).map(Method::keyword).toList())
        .replace("?", "");
  }

  private static String methodNames() {
    return String.join(", ", Arrays.stream(Method.values()).map(Method::keyword).toList());
  }

  private static boolean validateSecret(
      Place place, int number, Method method, List<String> tokens) {
    if (method == Method.CRC && tokens.size() > 1) {
      place.error(
          "key %d: crc takes no key, and a comment is read as one; remove what follows crc",
          number);
      return false;
    }
    if (method != Method.CRC && tokens.size() < 2) {
      place.error(
          "key %d: %s needs a key; write \"%d %s SECRET\"",
          number, method.keyword(), number, method.keyword());
      return false;
    }
    return true;
  }

  private void addKey(Place place, int number, Method method, List<String> tokens) {
    if (keys.containsKey(number)) {
      place.warn("key %d is defined twice; this line replaces the earlier one", number);
    }
    String secret = method == Method.CRC ? "" : tokens.get(1);
    keys.put(number, new AuthKeys.Key(number, method, secret));
    if (number == selectedKeyNumber) {
      signingKeyNumber = number;
    }
    if (tokens.size() > 2 && !tokens.get(2).startsWith("#")) {
      place.warn(
          "key %d has several words; only the first is used, including any quotation marks",
          number);
    }
    if (secret.contains("#")) {
      place.note("key %d includes a #; a comment must follow the key after a space", number);
    }
    warnIfWeakKey(place, number, method, secret);
  }

  private static void warnIfWeakKey(Place place, int number, Method method, String secret) {
    if (method == Method.CRC) {
      place.warn(
          "key %d: crc is only a checksum, so anyone on the network can forge"
              + " messages. Use sha1 with a secret, or sha256 where all nodes run"
              + " heartbeat4j",
          number);
    } else if (secret.length() < KEY_LENGTH_SHORT) {
      place.note(
          "key %d is short and easily guessed; generate one with \"openssl rand -hex 20\"", number);
    } else if (secret.chars().distinct().count() < 6) {
      place.note(
          "key %d repeats a few characters and is easily guessed; generate one with"
              + " \"openssl rand -hex 20\"",
          number);
    }
  }

  private Optional<AuthKeys> validateAndBuild() {
    if (selectedKeyNumber < 0) {
      if (!keyLineFailed) {
        selectedAt.error("no signing key is selected; add \"auth NUMBER\" above the keys");
      }
      return Optional.empty();
    }
    if (signingKeyNumber < 0) {
      reportMissingKey();
      return Optional.empty();
    }
    if (signingKeyNumber != selectedKeyNumber) {
      selectedAt.warn(
          "key %d is not defined below this line; signing with key %d",
          selectedKeyNumber, signingKeyNumber);
    }
    AuthKeys.Key key = keys.get(signingKeyNumber);
    if (key.method() == Method.SHA256 || key.method() == Method.SHA512) {
      Heartbeat3Notes.add(selectedAt, key.method().keyword());
    }
    return Optional.of(new AuthKeys(signingKeyNumber, List.copyOf(new ArrayList<>(keys.values()))));
  }

  private void reportMissingKey() {
    if (keys.containsKey(selectedKeyNumber)) {
      selectedAt.error("key %d must be defined below the line that selects it", selectedKeyNumber);
    } else if (!keyLineFailed) {
      selectedAt.error(
          "key %d is selected but not defined; add \"%d sha1 SECRET\" below",
          selectedKeyNumber, selectedKeyNumber);
    }
  }
}
