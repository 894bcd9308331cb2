package heartbeat4j.live;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reaches into a host that hosts.sh has booted without a shell in between: waiting tests look all
 * the time, and the script costs four times as much as what it runs.
 *
 * @param disk the folder of the host
 */
record HostNamespaces(Path disk) {
    /** Its process 1, as it is seen from outside; empty while the host is off. */
    Optional<Long> process() {
        try {
            // The number of the process, and when it was started: a number can be used again.
            String[] noted = Files.readString(disk.resolve("init")).strip().split(" ");
            String stat = Files.readString(Path.of("/proc", noted[0], "stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            // A zombie is as dead as gone.
            boolean lives = !fields[0].equals("Z") && fields[19].equals(noted[1]);
            return lives ? Optional.of(Long.valueOf(noted[0])) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Empty if the host is off or has no such file. */
    Optional<String> read(String path) {
        Optional<Path> file = process().map(process -> Path.of("/proc", process + "/root" + path));
        try {
            return file.isEmpty() ? Optional.empty() : Optional.of(Files.readString(file.get()));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Whether the host is on and has such a file. */
    boolean has(String path) {
        return process()
                .filter(process -> Files.exists(Path.of("/proc", process + "/root" + path)))
                .isPresent();
    }

    /**
     * The command line that runs a command there, as "hosts.sh run" does; empty while it is off.
     */
    Optional<List<String>> within(String path, String... command) {
        return process().map(process -> within(process, path, command));
    }

    private static List<String> within(long process, String path, String... command) {
        List<String> words = new ArrayList<>();
        words.addAll(List.of("nsenter", "-t", "" + process, "-m", "-u", "-i", "-n", "-p", "--"));
        words.addAll(List.of("env", "-i", "PATH=" + path + ":/usr/sbin:/usr/bin:/sbin:/bin"));
        words.addAll(List.of("HOME=/root", "LANG=C.UTF-8", "TERM=dumb"));
        for (String name : List.of("JAVA_HOME", "HEARTBEAT_LAZY_JIT")) {
            Optional.ofNullable(System.getenv(name)).ifPresent(it -> words.add(name + "=" + it));
        }
        words.addAll(List.of(command));
        return words;
    }
}
