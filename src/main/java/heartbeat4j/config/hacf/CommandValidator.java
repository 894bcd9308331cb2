package heartbeat4j.config.hacf;

import heartbeat4j.config.host.HeartbeatFiles;
import heartbeat4j.config.host.SafeProgram;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.config.model.HostFacts.FileKind;
import heartbeat4j.config.syntax.CommandText;
import heartbeat4j.config.syntax.CommandText.Reading;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Validates the command at the end of a directive, and refuses one that other users could modify.
 */
final class CommandValidator {
  /** The search path for commands; root owns these directories on every distribution. */
  private static final List<String> SEARCH_PATH =
      List.of("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin");

  /** Interpreters and wrappers, which run the program that an argument names. */
  private static final Pattern INTERPRETER_OR_WRAPPER =
      Pattern.compile(
          "(|ba|da|k|z|a)sh|busybox|env|timeout|nice|ionice|nohup|setsid|stdbuf|flock"
              + "|python[0-9.]*|perl|ruby|php[0-9.]*|node|lua[0-9.]*|tclsh|expect");

  private final ConfigDraft draft;
  private final HostFacts host;
  private final DirectiveOptions options;
  private final String user;

  private CommandValidator(ConfigDraft draft, DirectiveOptions options, String user) {
    this.draft = draft;
    this.host = draft.hostFacts;
    this.options = options;
    this.user = user;
  }

  /**
   * Returns the command for {@code sh -c "exec ..."}, with the full path of its program. Reports an
   * error and returns empty if the command cannot be run or is unsafe.
   */
  static Optional<String> parse(ConfigDraft draft, DirectiveOptions options, String user) {
    String text = options.remainingText().strip();
    if (text.isEmpty()) {
      if (options.isValid()) {
        options.error("a command is missing at the end of the line");
      }
      return Optional.empty();
    }
    CommandValidator validator = new CommandValidator(draft, options, user);
    return validator
        .read(text)
        .filter(validator::hasNoMisplacedOption)
        .flatMap(validator::validate)
        .map(CommandText::text);
  }

  /** As {@link #parse}, for a command that is the value of an option. */
  static Optional<CommandText> parseValue(
      ConfigDraft draft, DirectiveOptions options, String text, String user) {
    CommandValidator validator = new CommandValidator(draft, options, user);
    return validator.read(text).flatMap(validator::validate);
  }

  private Optional<CommandText> read(String text) {
    if (!host.userExists(user) || host.user(user).isEmpty()) {
      // The account may come from a directory server that is down while this host boots.
      draft.hazards.add(
          options.reportHazard(
              "there is no user %s on this host".formatted(ConfigText.quoted(user))));
    }
    return switch (CommandText.parse(text)) {
      case Reading.Bad(String error) -> {
        options.error("%s", ConfigText.printable(error));
        yield Optional.empty();
      }
      case Reading.Good(CommandText command) -> Optional.of(command);
    };
  }

  private boolean hasNoMisplacedOption(CommandText command) {
    List<String> optionArguments = command.arguments().stream().filter(options::isOption).toList();
    // Version 4.1.0 accepts these two as arguments of the command, so they cannot be errors.
    String nodes = DirectiveOptions.NODES + "=";
    String required = "required=";
    if (optionArguments.stream().anyMatch(it -> it.startsWith(nodes))) {
      options.warn(
          "nodes= is passed to the command; to limit the line to these"
              + " nodes, put it before the command");
    }
    if (optionArguments.stream().anyMatch(it -> it.startsWith(required))) {
      options.warn(
          "required= is passed to the command; to make the check required, put it"
              + " before the command");
    }
    Optional<String> misplaced =
        optionArguments.stream()
            .filter(it -> !it.startsWith(nodes) && !it.startsWith(required))
            .findFirst();
    if (misplaced.isPresent()) {
      options.error(
          "option %s must precede the command; to pass it as an argument, quote the"
              + " whole command",
          ConfigText.quoted(misplaced.get()));
    }
    return misplaced.isEmpty();
  }

  private Optional<CommandText> validate(CommandText command) {
    // "script" is keepalived's keyword; the program script(1) is never meant here.
    if (command.program().equals("script")) {
      options.error("remove the keyword \"script\" before the command");
      return Optional.empty();
    }
    Optional<String> path = resolvePath(command.program());
    if (path.isEmpty() || !validatePermissions(path.get(), true)) {
      return Optional.empty();
    }
    String name = path.get().substring(path.get().lastIndexOf('/') + 1);
    if (INTERPRETER_OR_WRAPPER.matcher(name).matches()) {
      Optional<String> script = findScriptArgument(command.arguments());
      if (script.isPresent() && !validatePermissions(script.get(), false)) {
        return Optional.empty();
      }
    }
    return Optional.of(command.withProgram(path.get()));
  }

  /** Whether the name is that of a program in the search path. */
  static boolean isInSearchPath(HostFacts host, String token) {
    return !token.isEmpty() && !token.contains("/") && findInSearchPath(host, token).isPresent();
  }

  private static Optional<String> findInSearchPath(HostFacts host, String program) {
    return SEARCH_PATH.stream()
        .map(directory -> directory + "/" + program)
        .filter(path -> host.fileKind(path) == FileKind.EXECUTABLE)
        .findFirst();
  }

  private Optional<String> resolvePath(String program) {
    if (program.startsWith("/")) {
      return Optional.of(program);
    }
    if (program.matches("(?s)[A-Za-z_]\\w*=.*")) {
      options.error(
          "the command begins with a variable; write env before it, as in \"env %s=... PROGRAM\"",
          ConfigText.beforeAnyOf("=", program));
      return Optional.empty();
    }
    if (program.contains("/")) {
      options.error("command %s is not a full path", ConfigText.quoted(program));
      return Optional.empty();
    }
    Optional<String> found = findInSearchPath(host, program);
    if (found.isEmpty()) {
      options.error(
          "there is no program %s in %s; install it, or write its full path",
          ConfigText.quoted(program), String.join(", ", SEARCH_PATH));
    }
    return found;
  }

  /** Finds the file in {@code python3 /opt/check.py} or {@code sh -c '/opt/check | grep ok'}. */
  private Optional<String> findScriptArgument(List<String> arguments) {
    return arguments.stream()
        .map(argument -> ConfigText.firstWord(ConfigText.withoutLeadingWhitespace(argument)))
        .filter(token -> token.startsWith("/"))
        .filter(token ->
            host.fileKind(token) == FileKind.EXECUTABLE || host.fileKind(token) == FileKind.PLAIN)
        .findFirst();
  }

  private boolean validatePermissions(String path, boolean executed) {
    SafeProgram.Verdict verdict = SafeProgram.check(host, user, path, executed);
    verdict.errors().forEach(error -> options.error("%s", error));
    verdict.warnings().forEach(warning -> options.warn("%s", warning));
    HeartbeatFiles.findMissing(host, path).forEach(warning -> options.warn("%s", warning));
    return verdict.errors().isEmpty();
  }
}
