package heartbeat4j.balancer;

import heartbeat4j.balancer.config.DirectorFileParser;
import heartbeat4j.balancer.config.FakeHostResolver;
import heartbeat4j.balancer.health.ServerHealthTracker;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.balancer.runtime.DirectorContext;
import heartbeat4j.balancer.runtime.Netfilter;
import heartbeat4j.balancer.runtime.ProgramRunner;
import heartbeat4j.protocol.model.Moment;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Builds the context and the traffic distributions that a data plane gets from its director. */
public final class DataPlaneFixture {
  private DataPlaneFixture() {}

  /** Any use of conntrack or of an operator's program fails the test. */
  public static DirectorContext context(Path directory, Supplier<Moment> clock, List<String> log) {
    return new DirectorContext(
        "alice",
        clock,
        unused(ProgramRunner.class),
        (_, line) -> log.add(line),
        directory.resolve("director.settings"),
        directory.resolve("director.orders"),
        _ -> {},
        _ -> {},
        unused(Netfilter.class));
  }

  private static <T> T unused(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> {
              throw new AssertionError("unexpected call of " + method);
            }));
  }

  public static DirectorFile file(String text) {
    return switch (DirectorFileParser.parse(text, new FakeHostResolver())) {
      case DirectorFile.Read.Accepted accepted -> accepted.file();
      case DirectorFile.Read.Refused refused -> throw new AssertionError(refused.problems());
    };
  }

  /** Before any health check: only {@code checktype = on} and {@code off} have a result. */
  public static List<TrafficDistribution> distributions(Map<String, DirectorFile> files) {
    return new ServerHealthTracker(DirectorFile.merge(files.values())).distributions();
  }
}
