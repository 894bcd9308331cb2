package heartbeat4j.balancer.runtime;

import heartbeat4j.protocol.model.Moment;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What the load balancer needs from the daemon that runs it.
 *
 * @param name the name of this node
 * @param sysctlFile the file that stores the original sysctl values
 * @param overridesFile the file that stores the operators' weight overrides
 * @param sendOverrides sends weight overrides to the peers
 * @param reread reloads the named file if it has changed
 */
public record DirectorContext(
    String name,
    Supplier<Moment> clock,
    ProgramRunner programs,
    DirectorLog log,
    Path sysctlFile,
    Path overridesFile,
    Consumer<List<String>> sendOverrides,
    Consumer<String> reread,
    Netfilter netfilter) {}
