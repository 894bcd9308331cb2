package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.protocol.model.ShellWords;
import heartbeat4j.tools.migrate.syntax.Lexer;
import heartbeat4j.tools.migrate.syntax.Preprocessor;
import heartbeat4j.tools.migrate.syntax.Remarks;
import heartbeat4j.tools.migrate.syntax.Statement;
import heartbeat4j.tools.migrate.syntax.StatementValues;
import heartbeat4j.tools.migrate.syntax.Word;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads the commands that keepalived runs. It splits the line into the keyword, the command, a user
 * and a group, then splits the command again, and runs the result without a shell.
 */
final class CommandReader {
  private static final Pattern QUOTED = Pattern.compile("(?s)\\\\.|'[^']*+'|\"[^\"]*+\"");
  private static final Pattern SHELL_SYNTAX = Pattern.compile("[|;<>`]|\\$\\(|\\s&|&(\\s|$)");

  /** Keywords and built-in commands of a shell, which keepalived does not find as programs. */
  private static final String SHELL_WORD =
      "if|for|while|until|case|function|exit|return|cd|source|\\.|exec|eval|export|set|unset"
          + "|trap|shift|local|declare|let";

  /** ha.cf takes such an argument for a misplaced option. */
  private static final String OPTION =
      "(?s)(interval|timeout|fall|rise|weight|user|groups?|required|nodes)=.*";

  private final GlobalDefs globals;
  private final StatementValues values;
  private final Remarks remarks;

  /**
   * A command that keepalived accepts.
   *
   * @param words the program and its arguments
   * @param account the user and group after the command, as far as the line names them
   */
  record Command(List<String> words, List<String> account) {
    /** False if no program can have that name; keepalived then disables the command. */
    boolean isRunnable() {
      return isProgram(words.getFirst());
    }
  }

  CommandReader(GlobalDefs globals, StatementValues values, Remarks remarks) {
    this.globals = globals;
    this.values = values;
    this.remarks = remarks;
  }

  /** Reads {@code script} or {@code misc_path}; empty if keepalived ignores the line. */
  Optional<Command> readCheck(Statement line) {
    Optional<List<String>> parts = Lexer.splitCommand(line.consumeText());
    if (parts.isEmpty()) {
      boolean cut = line.consumeText().length() == Preprocessor.LINE_BYTES_MAX;
      values.refuse(
          line,
          "a command with a closing quotation mark",
          cut
              ? "a line of more than " + Preprocessor.LINE_BYTES_MAX + " bytes"
              : "the end of the line");
      return Optional.empty();
    }
    if (parts.get().size() > 2) {
      remarks.reportTolerated(
          line.place(),
          "%s: the words after %s are ignored, as in keepalived; put a command with"
              + " arguments in quotation marks",
          line.printable(),
          ConfigText.quoted(parts.get().get(1)));
    }
    return splitWords(line, parts.get()).map(words -> new Command(words, List.of()));
  }

  /** Reads {@code KEYWORD COMMAND [USER [GROUP]]}; empty if keepalived ignores the line. */
  Optional<Command> readNotification(Statement line) {
    Optional<List<String>> parts = Lexer.splitCommand(line.consumeText());
    if (parts.isEmpty()) {
      remarks.reportIgnored(line, "a quotation mark is not closed, or a backslash ends it");
      return Optional.empty();
    }
    if (parts.get().size() == 1) {
      values.refuse(line, "a command", "nothing");
      return Optional.empty();
    }
    List<String> account = parts.get().stream().skip(2).limit(2).toList();
    return splitWords(line, parts.get())
        .filter(
            _ -> account.isEmpty() ? hasDefaultUser(line) : isKnownUser(line, account.getFirst()))
        .filter(_ -> account.size() < 2 || isKnownGroup(line, account))
        .map(words -> new Command(words, account));
  }

  private Optional<List<String>> splitWords(Statement line, List<String> parts) {
    String text = parts.size() > 1 ? parts.get(1) : "";
    Optional<List<String>> words = Lexer.splitCommand(text);
    if (words.isEmpty()) {
      remarks.reportIgnored(line, "a quotation mark in the command is not closed");
      return Optional.empty();
    }
    if (words.get().isEmpty()) {
      remarks.reportIgnored(line, "the command is missing");
      return Optional.empty();
    }
    String program = words.get().getFirst();
    if (!isProgram(program)) {
      remarks.reportIgnored(line, "there is no program " + ConfigText.quoted(program));
    } else if (!ShellText.isRedirection(program)
        && SHELL_SYNTAX.matcher(QUOTED.matcher(text).replaceAll("x")).find()) {
      remarks.reportTolerated(
          line.place(),
          "%s: characters like | and > are passed as arguments, as in keepalived; for a"
              + " shell to interpret them, write sh -c '...'",
          line.printable());
    }
    return words;
  }

  private static boolean isProgram(String word) {
    return (word.matches("(?s)/.*|[\\w.\\[][\\w./+:@-]*") && !word.matches(SHELL_WORD))
        || ShellText.isRedirection(word);
  }

  /** keepalived ignores a command whose user does not exist; that is mostly an argument. */
  private boolean isKnownUser(Statement line, String user) {
    if (!globals.isUser(user)) {
      remarks.reportIgnored(
          line,
          ("%s is taken for a user, which does not exist on this machine; put an"
                  + " argument in quotation marks with the command, or import on"
                  + " a host that has the user")
              .formatted(ConfigText.quoted(user)));
    } else if (user.matches("master|backup|fault|stop")) {
      remarks.reportTolerated(
          line.place(),
          "%s: the command runs as the user %s, as in keepalived; put an argument in"
              + " quotation marks with the command",
          line.printable(),
          user);
    }
    return globals.isUser(user);
  }

  private boolean isKnownGroup(Statement line, List<String> account) {
    boolean known = globals.isGroup(account.getLast(), account.getFirst());
    if (!known) {
      remarks.reportIgnored(
          line,
          ("%s is taken for a group, which does not exist on this machine; put arguments"
                  + " in quotation marks with the command, or import on a host"
                  + " that has the group")
              .formatted(ConfigText.quoted(account.getLast())));
    }
    return known;
  }

  /** Whether a check has a valid account: that of its {@code user} line, or the default one. */
  boolean hasAccount(Statement block, Optional<Statement> userLine) {
    return userLine
        .map(it -> hasKnownGroup(it, "the check"))
        .orElseGet(() -> hasDefaultUser(block));
  }

  /**
   * Whether the group of a {@code user} or {@code script_user} line exists, if it names one.
   *
   * @param affected what keepalived ignores otherwise
   */
  boolean hasKnownGroup(Statement line, String affected) {
    List<String> account = accountOf(line);
    boolean known = account.size() < 2 || globals.isGroup(account.getLast(), account.getFirst());
    if (!known) {
      remarks.reportTolerated(
          line,
          "%s: the group %s does not exist on this machine, so %s is ignored, as in"
              + " keepalived; correct it, or import on a host that has the group",
          line.printable(),
          ConfigText.quoted(account.getLast()),
          affected);
    }
    return known;
  }

  private boolean hasDefaultUser(Statement line) {
    if (globals.hasInvalidUser) {
      remarks.reportIgnored(line, "it names no user, and script_user is not valid");
    }
    return !globals.hasInvalidUser;
  }

  static boolean isAccountName(String name) {
    return name.matches("[A-Za-z_][\\w.@-]*");
  }

  /** Returns the user and group of a {@code user} or {@code script_user} line. */
  static List<String> accountOf(Statement line) {
    return line.values().stream().limit(2).map(Word::text).toList();
  }

  /** Returns the user of an account, or else the default one. ha.cf has no option for a group. */
  Optional<String> userOf(Statement line, List<String> account) {
    if (account.size() > 1 && !account.getLast().equals(account.getFirst())) {
      remarks.reportOmitted(
          line.place(),
          "group %s: commands run with the groups of their user",
          ConfigText.printable(account.getLast()));
    }
    return account.stream().findFirst().or(this::defaultUser);
  }

  /** The user of commands that name none; empty for root. */
  Optional<String> defaultUser() {
    Optional<String> user =
        globals.user.or(() -> Optional.of(GlobalDefs.SCRIPT_USER).filter(globals::isUser));
    if (user.isEmpty() && globals.securityPlace.isPresent()) {
      remarks.reportDifferent(
          globals.securityPlace.get(),
          "enable_script_security without script_user: keepalived runs commands that"
              + " name no user as %s, and ignores them if there is no such user, as"
              + " on this machine; they now run as root",
          GlobalDefs.SCRIPT_USER);
    }
    return user;
  }

  /** keepalived 2.2.7 cannot search the PATH as another user than root, and gives up. */
  boolean isFoundAs(Optional<String> user, Statement line, Command command) {
    boolean found = command.words().getFirst().contains("/") || user.orElse("root").equals("root");
    if (!found && command.isRunnable()) {
      remarks.reportIgnored(line, "a command of a user other than root needs its full path");
    }
    return found && command.isRunnable();
  }

  /** Returns the command for a configuration file; empty if that cannot hold it. */
  Optional<String> formatForDirective(Statement line, Command command) {
    String text = ShellText.of(command.words());
    if (text.contains("#") || text.contains("\n") || text.contains("\r")) {
      remarks.reportOmitted(
          line.place(),
          "%s: %s in ha.cf; put the command in a script and use that script in ha.cf",
          line.printable(),
          text.contains("#") ? "\"#\" begins a comment" : "a line break ends a command");
      return Optional.empty();
    }
    if (command.words().getFirst().matches("(?s)[^/<]+/.*")) {
      remarks.reportOmitted(
          line.place(), "%s: use the absolute path of the program", line.printable());
      return Optional.empty();
    }
    boolean looksLikeOption = command.words().stream().anyMatch(it -> it.matches(OPTION));
    return Optional.of(
        looksLikeOption
            ? "sh -c " + ShellWords.quoteArgument("exec " + text + " \"$@\"") + " sh"
            : text);
  }
}
