package heartbeat4j.director.runtime;

import heartbeat4j.core.Moment;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What the load balancer needs from the daemon that runs it.
 *
 * @param name its own
 * @param settings where the kernel's former settings are kept
 * @param orders where operators' orders are kept
 * @param others tells other nodes what operators have said here
 * @param reread reloads the named file if it has changed
 */
public record DirectorContext(
        String name,
        Supplier<Moment> clock,
        ProgramRunner programs,
        DirectorLog log,
        Path settings,
        Path orders,
        Consumer<List<String>> others,
        Consumer<String> reread,
        Netfilter connections) {}
