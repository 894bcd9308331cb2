package heartbeat4j.daemon;

import static heartbeat4j.core.Notice.Level.CRIT;
import static heartbeat4j.core.Notice.Level.ERROR;
import static heartbeat4j.core.Notice.Level.INFO;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.control.OpenResult;
import heartbeat4j.control.Readiness;
import heartbeat4j.core.Notice;
import heartbeat4j.host.Outcome;
import heartbeat4j.host.Signals;
import heartbeat4j.host.state.PidFile;
import heartbeat4j.log.Journal;
import heartbeat4j.runtime.DaemonOptions;
import heartbeat4j.runtime.SystemdNotifier;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;

/** The log and the open resources of a daemon or observer process, closed when it ends. */
public final class DaemonProcess {
    private final DaemonOptions options;
    private final SystemdNotifier systemd = SystemdNotifier.ofThisProcess();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final ClassPreloader preloader = ClassPreloader.begin();
    private Journal journal;

    private DaemonProcess(DaemonOptions options) {
        this.options = options;
        journal = LogSetup.beforeConfiguration(options);
    }

    /** All of a daemon between its log and the end. */
    @FunctionalInterface
    public interface Work {
        /** Returns the exit code. */
        int run(DaemonProcess process) throws StartRefusal, InterruptedException;
    }

    /** Runs until it has stopped, takes it down in reverse, and returns the exit code. */
    public static int run(DaemonOptions options, Work work) {
        DaemonProcess process = new DaemonProcess(options);
        // No thread may end unnoticed; that of the loop has its own words.
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, e) -> LogSetup.crashed(process.journal, thread.getName(), e));
        if (Signals.heedIgnored() instanceof Outcome.Failed(String reason)) {
            process.say(WARN, reason);
        }
        try {
            return work.run(process);
        } catch (StartRefusal refusal) {
            process.journal.write(refusal.notice());
            process.systemd.refused(refusal.notice().line());
            return refusal.exitCode();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Daemon.EXIT_FAILED;
        } finally {
            process.close();
        }
    }

    SystemdNotifier supervisor() {
        return systemd;
    }

    public Journal journal() {
        return journal;
    }

    /** From now on the log is the configured one. */
    public void logTo(Journal configured) {
        journal.close();
        journal = configured;
    }

    public void say(Notice.Level level, String line) {
        journal.write(LogSetup.notice(level, line));
    }

    /**
     * Makes sure that it is the only one of its kind.
     *
     * @param running what is said when it is not, before the other's process id
     * @param end the command that makes room for this one; systemd must know what it looks after
     */
    public void claim(Path pidFile, String running, String end) throws StartRefusal {
        switch (PidFile.claim(pidFile, options.mainClass())) {
            case PidFile.Claim.Claimed(PidFile file) -> closeAtEnd(file);
            case PidFile.Claim.AlreadyRunning(long pid) ->
                    throw alreadyRunning(running + " [pid " + pid + "].", end);
            case PidFile.Claim.Failed(String reason) ->
                    throw new StartRefusal(Daemon.EXIT_FAILED, ERROR, reason);
        }
    }

    private StartRefusal alreadyRunning(String running, String end) {
        if (!systemd.present()) {
            return new StartRefusal(0, INFO, running);
        }
        String advice = " systemd did not start it. End it with \"%s\", then start the unit.";
        return new StartRefusal(Daemon.EXIT_ELSEWHERE, ERROR, running + advice.formatted(end));
    }

    /** For a socket or pipe that the process cannot do without. */
    public void need(OpenResult<? extends AutoCloseable> socket) throws StartRefusal {
        switch (socket) {
            case OpenResult.Ready<? extends AutoCloseable>(AutoCloseable ready) ->
                    closeAtEnd(ready);
            case OpenResult.Failed<? extends AutoCloseable>(String reason) ->
                    throw new StartRefusal(Daemon.EXIT_FAILED, ERROR, reason);
        }
    }

    /** It is up: from now on its files may be exchanged. */
    public void ready() throws InterruptedException {
        preloader.await();
        Readiness.report();
    }

    public void closeAtEnd(AutoCloseable part) {
        opened.push(part);
    }

    /** Reacts to a signal on a thread of its own, where it may wait. */
    public void on(Signals.Name signal, Runnable reaction) {
        Runnable elsewhere = () -> Thread.ofPlatform().daemon().start(reaction);
        if (Signals.handle(signal, elsewhere) instanceof Outcome.Failed(String reason)) {
            say(WARN, reason);
        }
    }

    private void close() {
        while (!opened.isEmpty()) {
            try {
                opened.pop().close();
            } catch (Exception e) {
                say(CRIT, "while stopping: " + e);
            }
        }
        journal.close();
    }
}
