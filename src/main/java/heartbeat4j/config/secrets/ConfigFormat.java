package heartbeat4j.config.secrets;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where each kind of file can hold secrets. The daemon's parsers cannot tell: they skip comments
 * and the lines of other hosts, and return nothing for an invalid file.
 */
public enum ConfigFormat {
  HA_CF,
  AUTHKEYS,
  HARESOURCES,
  LOAD_BALANCER,
  KEEPALIVED,
  /** {@code NAME=value} lines: OCF parameters, floatip.conf and /etc/default/heartbeat. */
  ASSIGNMENTS,
  STONITH,
  /** A file that holds only a token or password. */
  SECRET,
  /** Any other file, such as a script. */
  OTHER;

  private static final Pattern KEY_LINE =
      Pattern.compile("(?is)\\s*\\d{1,2}\\s+(?:crc|md5|sha\\d{1,3})(\\s.*|)");
  private static final Pattern AUTH_LINE = Pattern.compile("\\s*auth\\s*\\d{1,2}\\s*");
  private static final Pattern SETTING =
      Pattern.compile("(?s)\\s*(?:export\\s+)?(" + ArgumentScanner.VARIABLE + ")\\s*=\\s*([^=].*)");
  private static final Pattern MONITOR_COMMAND = Pattern.compile("(?s)command=(.+)");
  private static final Pattern MONITOR_NUMBER = Pattern.compile("[a-z]+=[0-9.]{1,5}[a-z]{0,3},?");
  private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"?");
  private static final Pattern UNQUOTED_URL = Pattern.compile("https?://[^\\s\"]+");
  private static final Pattern SCRIPT_LITERAL = Pattern.compile("[^$`%\\s]+");
  private static final Pattern STONITH_HOST =
      Pattern.compile("\\s*\\S+\\s+(?:\\*|\\S+\\s+\\S+/|.*\\d)");

  private static final Pattern FIRST_NAME = Pattern.compile("\\s*([\\w.-]+)");
  private static final Pattern WITHOUT_EQUALS_SIGN = Pattern.compile("(?s)\\s*(\\w+)[\\s:]+(.+)");
  private static final Pattern SINGLE_COLON = Pattern.compile("(?<!\\S)[\\w.-]++:([^\\s:]\\S*)");
  private static final Pattern KEEPALIVED_DEFINITION = Pattern.compile("(?s)\\$(\\w+)=(.+)");
  private static final Pattern KEEPALIVED_PASSWORD =
      Pattern.compile("(?is)(?:auth.?pas+(?:word|wd)?|\\bpassword)[\\s=:]*+([^}]+)");
  private static final Pattern KEEPALIVED_COMMAND =
      Pattern.compile(
          "(?s)(?<!\\S)(?:script|misc_path|quorum_up|quorum_down|notify\\w*+"
              + "|(?:startup|shutdown|\\w*fifo)_script)(?:\\s++|(?=\"))(.+)");
  private static final Pattern KEEPALIVED_QUOTED_COMMAND =
      Pattern.compile("(\"[^\"]*+\")(?:\\s++[a-z_][a-z0-9_-]*+){0,2}[\\s}]*+(?:!.*)?");
  private static final Pattern UNQUOTED_WORD = Pattern.compile("[^\\s\"]+");
  private static final Pattern KEEPALIVED_PATH = Pattern.compile("(?<!\\S)path\\s++(\\S+)");

  /** Whether the line begins as the file's syntax requires, rather than continuing another. */
  boolean beginsStatement(Span line, PublicWords publicWords) {
    Matcher name = line.matcher(FIRST_NAME);
    if (!name.lookingAt()) {
      return false;
    }
    return switch (this) {
      case HA_CF -> closestDirective(name.group(1)).isPresent();
      case HARESOURCES -> publicWords.isNode(name.group(1));
      case LOAD_BALANCER -> publicWords.isBalancerDirective(name.group(1));
      case KEEPALIVED ->
          name.group(1).matches("[a-z]+_[a-z0-9_]+|script|path|notify|authentication");
      case AUTHKEYS, ASSIGNMENTS, STONITH, SECRET, OTHER -> true;
    };
  }

  /** Scans a line without its comment, or the text of a comment. */
  void scan(Span line, ArgumentScanner scanner, boolean comment) {
    if (line.words().isEmpty()) {
      return;
    }
    SecretPatterns.CONFIGURATION.findSecrets(line).stream()
        .filter(it -> this != OTHER || it.matcher(SCRIPT_LITERAL).matches())
        .forEach((this == OTHER ? scanner.forProse() : scanner)::markSecret);
    switch (this) {
      case HA_CF -> scanDirective(line, scanner, comment);
      case AUTHKEYS -> scanKey(line, scanner, comment);
      case HARESOURCES -> scanGroup(line, scanner);
      case KEEPALIVED -> scanKeepalivedLine(line, scanner);
      case LOAD_BALANCER, ASSIGNMENTS -> scanSetting(line, scanner, comment);
      case STONITH, SECRET -> {
        if (comment) {
          scanner.scanArguments(line);
        } else {
          scanner.scanStonithParameters(line);
        }
      }
      case OTHER -> {}
    }
  }

  private static void scanGroup(Span line, ArgumentScanner scanner) {
    SecretPatterns.CONFIGURATION
        .findResourceArguments(line)
        .forEach(argument -> scanResourceArgument(argument, scanner));
    for (Span word : line.words()) {
      if (!PublicWords.isAddress(word.text().replaceFirst("^IP\\w+:(?!:)", ""))) {
        word.findAll(SINGLE_COLON).forEach(scanner::markUnknown);
      }
    }
  }

  private static void scanKeepalivedLine(Span line, ArgumentScanner scanner) {
    line.findAll(KEEPALIVED_PASSWORD)
        .forEach(it -> it.words().forEach(word -> scanner.markSecret(word.unquoted())));
    line.findAll(KEEPALIVED_COMMAND).forEach(it -> scanKeepalivedCommand(it, scanner));
    line.findAll(KEEPALIVED_PATH).forEach(it -> scanner.scanRequest(it.unquoted()));
    Matcher definition = line.matcher(KEEPALIVED_DEFINITION);
    if (definition.find() && SecretPatterns.isSecretName(definition.group(1))) {
      scanner.markSecret(line.group(definition, 2));
    }
  }

  /** A quoted command may be followed by a user and a group. */
  private static void scanKeepalivedCommand(Span command, ArgumentScanner scanner) {
    Matcher quoted = command.matcher(KEEPALIVED_QUOTED_COMMAND);
    scanner.scanCommand(quoted.matches() ? command.group(quoted, 1) : command);
    if (!quoted.matches() && command.text().contains("\"")) {
      // A misplaced quotation mark has moved the borders of the words.
      command.findAll(UNQUOTED_WORD).stream().skip(1).forEach(scanner.forProse()::scanArgument);
    }
  }

  private static Optional<Directive> closestDirective(String word) {
    return Directive.named(word)
        .or(() -> ConfigText.closestMatch(word, Directive.keywords()).flatMap(Directive::named));
  }

  private static void scanResourceArgument(Span argument, ArgumentScanner scanner) {
    scanner.markUnknown(argument);
    scanner.scanArgument(argument);
  }

  private static void scanDirective(Span line, ArgumentScanner scanner, boolean comment) {
    Span first = line.words().getFirst();
    Optional<Directive> directive =
        comment ? Directive.named(first.text()) : closestDirective(first.text());
    if (directive.isEmpty()) {
      if (!comment) {
        // This may be the rest of a wrapped line, or a comment without its "#".
        scanner.scanStonithParameters(first);
        scanner.forProse().scanStonithParameters(line);
      }
      return;
    }
    switch (directive.get().secrets()) {
      case DEVICE_PARAMETERS -> {
        if (!comment || line.matcher(STONITH_HOST).lookingAt()) {
          scanner.scanStonithParameters(line.afterWords(3));
        }
      }
      case DEVICE_FILE -> scanner.scanArguments(line.afterWords(2));
      case AGENT_OPTIONS ->
          line.afterWords(1).words().stream()
              .filter(word -> !word.text().matches("fence_\\w+"))
              .forEach(scanner::scanArgument);
      case ARGUMENTS -> scanner.scanArguments(line.afterWords(1));
      case MONITOR_OPTIONS -> {
        boolean named = !line.afterWords(1).text().matches("(?s)\\w+=.*");
        scanMonitor(line.afterWords(named ? 2 : 1), scanner);
        scanGroup(line, scanner);
      }
      case RESOURCE -> scanGroup(line, scanner);
      case NAME_AND_COMMAND -> scanner.scanCommand(line.afterWords(2));
      case COMMAND -> scanner.scanCommand(line.afterWords(1));
      case PUBLIC -> scanJoinedDirective(line.afterWords(1), scanner, comment);
    }
  }

  /** Finds a directive with secrets whose line was joined to the previous one. */
  private static void scanJoinedDirective(Span values, ArgumentScanner scanner, boolean comment) {
    values.words().stream()
        .filter(word -> word.text().matches("(stonith|fence|notify|track|monitor|respawn)\\w*"))
        .filter(word -> !comment && Directive.named(word.text()).isPresent())
        .findFirst()
        .ifPresent(word -> scanDirective(values.from(word.start()), scanner, false));
  }

  private static void scanMonitor(Span options, ArgumentScanner scanner) {
    for (Span option : options.shellWords()) {
      Matcher command = option.matcher(MONITOR_COMMAND);
      if (command.matches()) {
        scanner.scanCommand(option.group(command, 1));
      } else if (!option.matcher(MONITOR_NUMBER).matches()) {
        scanner.scanArgument(option);
      }
    }
  }

  private static void scanKey(Span line, ArgumentScanner scanner, boolean comment) {
    Matcher key = line.matcher(KEY_LINE);
    if (key.matches()) {
      Span rest = line.group(key, 1);
      scanner.hide(rest.afterWords(0));
      rest.words().stream().limit(1).forEach(scanner::markSecret);
      rest.words().forEach(scanner.forProse()::markUnknown);
    } else if (comment) {
      line.words().stream()
          .filter(word -> word.text().matches("(?s).{16,}|(?=.*\\d).{6,}"))
          .forEach(scanner::markUnknown);
    } else if (!line.matcher(AUTH_LINE).matches()) {
      line.words().stream()
          .filter(word -> !word.text().matches("\\d{1,2}|auth"))
          .forEach(scanner::markSecret);
    }
  }

  private void scanSetting(Span line, ArgumentScanner scanner, boolean comment) {
    Matcher setting = line.matcher(SETTING);
    Matcher spaced = line.matcher(WITHOUT_EQUALS_SIGN);
    if (!setting.matches()) {
      if (this == LOAD_BALANCER
          && !comment
          && spaced.matches()
          && scanner.publicWords().isBalancerDirective(spaced.group(1))) {
        scanBalancerSetting(spaced.group(1), line.group(spaced, 2), scanner);
      } else if (!comment) {
        line.words().stream()
            .filter(word -> !scanner.publicWords().isBalancerDirective(word.text()))
            .forEach(word -> scanner.markUnknown(word.unquoted()));
      }
      return;
    }
    String name = setting.group(1);
    Span value = line.group(setting, 2).afterWords(0);
    if (this == LOAD_BALANCER) {
      scanBalancerSetting(name, value, scanner);
    } else {
      scanner.scanValue(name, value);
    }
  }

  private static void scanBalancerSetting(String name, Span value, ArgumentScanner scanner) {
    switch (name) {
      case "callback",
          "checkcommand",
          "execute",
          "fallbackcommand",
          "notify_up",
          "notify_down",
          "quorum_up",
          "quorum_down" ->
          scanner.scanCommand(value);
      case "request" -> scanner.scanRequest(value.unquoted());
      case "real", "real6", "virtual", "virtual6" -> {
        value.findAll(QUOTED).stream().limit(1).forEach(scanner::scanRequest);
        value.findAll(UNQUOTED_URL).forEach(scanner::scanRequest);
      }
      case "comment" -> scanner.forProse().markUnknown(value.unquoted());
      default -> {
        if (!scanner.publicWords().isBalancerDirective(name) || SecretPatterns.isSecretName(name)) {
          scanner.scanValue(name, value);
        }
      }
    }
  }
}
