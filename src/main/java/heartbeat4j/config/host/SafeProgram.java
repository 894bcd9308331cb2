package heartbeat4j.config.host;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.config.model.HostFacts.Entry;
import heartbeat4j.config.model.HostFacts.User;
import heartbeat4j.config.syntax.CommandText;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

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
    private final Deque<String> ahead = new ArrayDeque<>();
    private final List<String> errors = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private String at = "";
    private int links;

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
     * @param user the user who runs the program; must exist
     * @param executed whether the file is executed rather than read by an interpreter
     */
    public static Verdict check(HostFacts host, String user, String path, boolean executed) {
        SafeProgram walk = new SafeProgram(host, user, host.user(user).orElseThrow(), path);
        if (host.filesAreKnown()) {
            walk.walk(executed);
        }
        return new Verdict(List.copyOf(walk.errors), List.copyOf(walk.warnings));
    }

    private void walk(boolean executed) {
        Optional<Entry> entry = host.entry("/");
        ahead.addAll(parts(path));
        entry.ifPresent(root -> changeable("/", root));
        Entry folder = entry.orElse(Entry.ROOT_DIRECTORY);
        while (!ahead.isEmpty()) {
            if (!folder.isDirectory()) {
                errors.add("%s is not a directory".formatted(shown(at)));
                return;
            }
            if (!user.mayExecute(folder)) {
                errors.add(
                        ("user %s cannot access %s; move the command to a directory such as"
                                        + " /usr/local/bin")
                                .formatted(userName, shown(orRoot(at))));
                return;
            }
            String name = ahead.removeFirst();
            if (name.equals("..")) {
                at = at.substring(0, Math.max(0, at.lastIndexOf('/')));
                folder = host.entry(orRoot(at)).orElse(Entry.ROOT_DIRECTORY);
                continue;
            }
            Optional<Entry> next = host.entry(at + "/" + name);
            if (next.isEmpty()) {
                if (!host.isHidden(at + "/" + name)) {
                    errors.add(missing(at + "/" + name));
                }
                return;
            }
            folder = step(folder, name, next.get());
            if (links > LINKS_MAX) {
                errors.add("%s has too many levels of symbolic links".formatted(shown(path)));
                return;
            }
        }
        program(folder, executed);
    }

    private static List<String> parts(String path) {
        return Arrays.stream(path.split("/"))
                .filter(part -> !part.isEmpty() && !part.equals("."))
                .toList();
    }

    private static String orRoot(String folder) {
        return folder.isEmpty() ? "/" : folder;
    }

    private String missing(String where) {
        return where.equals(path)
                ? "%s does not exist".formatted(shown(path))
                : "%s does not exist: there is no %s".formatted(shown(path), shown(where));
    }

    /** Follows one path component and returns the new position; a link does not advance it. */
    private Entry step(Entry folder, String name, Entry next) {
        String here = at + "/" + name;
        // A directory that others can write and that is not sticky is already an error.
        boolean shared =
                (folder.mode() & STICKY) != 0
                        && (folder.mode() & (GROUP_WRITES | OTHERS_WRITE)) != 0;
        if (next.isLink()) {
            links++;
            // A link has no permissions, but in a sticky directory its owner can replace it.
            if (shared && !trusted(next)) {
                errors.add(owned(here, next));
            }
            List<String> target = parts(next.target());
            for (int i = target.size() - 1; i >= 0; i--) {
                ahead.addFirst(target.get(i));
            }
            if (next.target().startsWith("/")) {
                at = "";
                return host.entry("/").orElse(Entry.ROOT_DIRECTORY);
            }
            return folder;
        }
        at = here;
        changeable(here, next);
        if (shared) {
            warnings.add(
                    "other users can create files in %s: if %s is ever deleted, they can"
                                    .formatted(
                                            shown(orRoot(here.substring(0, here.lastIndexOf('/')))),
                                            shown(here))
                            + " replace it; move the command to /usr/local/sbin");
        }
        return next;
    }

    private boolean trusted(Entry entry) {
        return entry.userId() == 0 || entry.userId() == user.id();
    }

    /** Reports who else can modify an entry; a sticky directory protects its contents. */
    private void changeable(String where, Entry entry) {
        if (!trusted(entry)) {
            errors.add(owned(where, entry));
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
                                    others
                                            ? "every user"
                                            : "group " + ConfigText.visible(entry.group()),
                                    shown(where),
                                    userName,
                                    group && others ? "go" : group ? "g" : "o",
                                    quoted(where)));
        }
    }

    private String owned(String where, Entry entry) {
        return ("%s is owned by user %s, who could use it to run commands as %s; run \"chown"
                        + " %sroot %s\", or move the command to /usr/local/sbin")
                .formatted(
                        shown(where),
                        ConfigText.visible(entry.owner()),
                        userName,
                        entry.isLink() ? "-h " : "",
                        quoted(where));
    }

    private static String quoted(String path) {
        return ConfigText.visible(CommandText.quotedForShell(path));
    }

    private void program(Entry file, boolean executed) {
        if (!file.isFile()) {
            errors.add("%s is not a file".formatted(shown(path)));
        } else if (executed && !user.mayExecute(file)) {
            boolean nobody = (file.mode() & 0111) == 0;
            errors.add(
                    nobody
                            ? "%s is not executable; run \"chmod a+x %s\""
                                    .formatted(shown(path), quoted(path))
                            : "user %s cannot execute %s; run \"chmod a+rx %s\""
                                    .formatted(userName, shown(path), quoted(path)));
        }
    }

    private static String shown(String path) {
        return ConfigText.visible(path);
    }
}
