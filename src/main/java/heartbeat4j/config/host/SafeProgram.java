package heartbeat4j.config.host;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.config.model.HostFacts.Entry;
import heartbeat4j.config.model.HostFacts.User;
import heartbeat4j.protocol.model.ShellWords;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Follows a program's path link by link, as the kernel does, and finds every place where another
 * user could change what runs.
 */
public final class SafeProgram {
  /** The kernel's limit on symbolic links in one path. */
  private static final int LINKS_MAX = 40;

  private static final int GROUP_WRITES = 0020;
  private static final int OTHERS_WRITE = 0002;
  private static final int STICKY = 01000;

  private final HostFacts host;
  private final String userName;
  private final User user;
  private final String path;
  private final Deque<String> remainingComponents = new ArrayDeque<>();
  private final List<String> errors = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private String currentPath = "";
  private int linksFollowed;

  private SafeProgram(HostFacts host, String userName, User user, String path) {
    this.host = host;
    this.userName = userName;
    this.user = user;
    this.path = path;
  }

  /** The problems found, one message each. */
  public record Verdict(List<String> errors, List<String> warnings) {}

  /**
   * Checks an absolute path.
   *
   * @param user the user who runs the program
   * @param executed whether the file is executed rather than read by an interpreter
   */
  public static Verdict check(HostFacts host, String user, String path, boolean executed) {
    SafeProgram walk =
        new SafeProgram(host, user, host.user(user).orElseGet(() -> assumeUser(host, path)), path);
    if (host.areFilesKnown()) {
      walk.checkPathComponents(executed);
    }
    return new Verdict(List.copyOf(walk.errors), List.copyOf(walk.warnings));
  }

  /** An account that cannot be looked up may be the file's owner, if that has no name either. */
  private static User assumeUser(HostFacts host, String path) {
    Optional<Entry> file = host.directoryEntry(path);
    return new User(
        file.filter(it -> it.owner().matches("\\d+")).map(Entry::userId).orElse(-1),
        file.map(it -> Set.of(it.groupId())).orElse(Set.of()));
  }

  private void checkPathComponents(boolean executed) {
    Optional<Entry> entry = host.directoryEntry("/");
    remainingComponents.addAll(pathComponents(path));
    entry.ifPresent(root -> checkWriteAccess("/", root));
    Entry directory = entry.orElse(Entry.ROOT_DIRECTORY);
    while (!remainingComponents.isEmpty()) {
      if (!directory.isDirectory()) {
        errors.add("%s is not a directory".formatted(printable(currentPath)));
        return;
      }
      if (!user.mayExecute(directory)) {
        errors.add(
            ("user %s cannot access %s; move the command to a directory such as"
                    + " /usr/local/bin")
                .formatted(userName, printable(rootIfEmpty(currentPath))));
        return;
      }
      String name = remainingComponents.removeFirst();
      if (name.equals("..")) {
        currentPath = currentPath.substring(0, Math.max(0, currentPath.lastIndexOf('/')));
        directory = host.directoryEntry(rootIfEmpty(currentPath)).orElse(Entry.ROOT_DIRECTORY);
        continue;
      }
      Optional<Entry> next = host.directoryEntry(currentPath + "/" + name);
      if (next.isEmpty()) {
        if (!host.isPathInaccessible(currentPath + "/" + name)) {
          errors.add(missingPathMessage(currentPath + "/" + name));
        }
        return;
      }
      directory = followComponent(directory, name, next.get());
      if (linksFollowed > LINKS_MAX) {
        errors.add("%s has too many levels of symbolic links".formatted(printable(path)));
        return;
      }
    }
    checkFileTypeAndMode(directory, executed);
  }

  private static List<String> pathComponents(String path) {
    return Arrays.stream(path.split("/"))
        .filter(part -> !part.isEmpty() && !part.equals("."))
        .toList();
  }

  private static String rootIfEmpty(String directory) {
    return directory.isEmpty() ? "/" : directory;
  }

  private String missingPathMessage(String entryPath) {
    return entryPath.equals(path)
        ? "%s does not exist".formatted(printable(path))
        : "%s does not exist: there is no %s".formatted(printable(path), printable(entryPath));
  }

  /** Follows one path component and returns the new position; a link does not advance it. */
  private Entry followComponent(Entry directory, String name, Entry next) {
    String nextPath = currentPath + "/" + name;
    // A directory that others can write and that is not sticky is already an error.
    boolean shared =
        (directory.mode() & STICKY) != 0 && (directory.mode() & (GROUP_WRITES | OTHERS_WRITE)) != 0;
    if (next.isLink()) {
      linksFollowed++;
      // A link has no permissions, but in a sticky directory its owner can replace it.
      if (shared && !hasTrustedOwner(next)) {
        errors.add(untrustedOwnerMessage(nextPath, next));
      }
      List<String> target = pathComponents(next.target());
      for (int i = target.size() - 1; i >= 0; i--) {
        remainingComponents.addFirst(target.get(i));
      }
      if (next.target().startsWith("/")) {
        currentPath = "";
        return host.directoryEntry("/").orElse(Entry.ROOT_DIRECTORY);
      }
      return directory;
    }
    currentPath = nextPath;
    checkWriteAccess(nextPath, next);
    if (shared) {
      warnings.add(
          "other users can create files in %s: if %s is ever deleted, they can"
                  .formatted(
                      printable(rootIfEmpty(nextPath.substring(0, nextPath.lastIndexOf('/')))),
                      printable(nextPath))
              + " replace it; move the command to /usr/local/sbin");
    }
    return next;
  }

  private boolean hasTrustedOwner(Entry entry) {
    return entry.userId() == 0 || entry.userId() == user.id();
  }

  /** Reports who else can modify an entry; a sticky directory protects its contents. */
  private void checkWriteAccess(String entryPath, Entry entry) {
    if (!hasTrustedOwner(entry)) {
      errors.add(untrustedOwnerMessage(entryPath, entry));
    }
    boolean sticky = entry.isDirectory() && (entry.mode() & STICKY) != 0;
    // A group named after the user is assumed to be a private group, as on most systems.
    boolean ownGroup = entry.groupId() == 0 || entry.group().equals(userName);
    boolean group = !sticky && !ownGroup && (entry.mode() & GROUP_WRITES) != 0;
    boolean others = !sticky && (entry.mode() & OTHERS_WRITE) != 0;
    if (group || others) {
      errors.add(
          "%s can write to %s and thereby run commands as %s; run \"chmod %s-w %s\""
              .formatted(
                  others ? "every user" : "group " + ConfigText.printable(entry.group()),
                  printable(entryPath),
                  userName,
                  group && others ? "go" : group ? "g" : "o",
                  shellQuoted(entryPath)));
    }
  }

  private String untrustedOwnerMessage(String entryPath, Entry entry) {
    return ("%s is owned by user %s, who could use it to run commands as %s; run \"chown"
            + " %sroot %s\", or move the command to /usr/local/sbin")
        .formatted(
            printable(entryPath),
            ConfigText.printable(entry.owner()),
            userName,
            entry.isLink() ? "-h " : "",
            shellQuoted(entryPath));
  }

  private static String shellQuoted(String path) {
    return ConfigText.printable(ShellWords.quoteProgram(path));
  }

  private void checkFileTypeAndMode(Entry file, boolean executed) {
    if (!file.isFile()) {
      errors.add("%s is not a file".formatted(printable(path)));
    } else if (executed && !user.mayExecute(file)) {
      boolean noExecuteBit = (file.mode() & 0111) == 0;
      errors.add(
          noExecuteBit
              ? "%s is not executable; run \"chmod a+x %s\""
                  .formatted(printable(path), shellQuoted(path))
              : "user %s cannot execute %s; run \"chmod a+rx %s\""
                  .formatted(userName, printable(path), shellQuoted(path)));
    }
  }

  private static String printable(String path) {
    return ConfigText.printable(path);
  }
}
