package heartbeat4j.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.config.model.Directive;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A link or fence device without a kind would be copied unchanged to every node. */
class DirectiveKindsTest {
  @Test
  void everyLinkHasOneKind() {
    assertPartition(
        Directive::isLink,
        Stream.of(
            DirectiveKinds.UNICAST_LINKS, DirectiveKinds.SUBNET_LINKS, DirectiveKinds.CABLE_LINKS));
  }

  @Test
  void everyFenceDeviceIsListedWithOrWithoutANode() {
    assertPartition(
        Directive::isFenceDevice,
        Stream.of(
            DirectiveKinds.FENCE_DEVICES_WITH_NODE, DirectiveKinds.FENCE_DEVICES_WITHOUT_NODE));
  }

  @Test
  void everyFenceDeviceIsAScriptOrAPlugin() {
    assertPartition(
        Directive::isFenceDevice,
        Stream.of(DirectiveKinds.FENCE_SCRIPTS, DirectiveKinds.STONITH_PLUGINS));
  }

  private static void assertPartition(Predicate<Directive> subject, Stream<List<Directive>> kinds) {
    assertEquals(
        Directive.all().stream().filter(subject).toList(),
        kinds.flatMap(List::stream).sorted().toList(),
        "list the directive in DirectiveKinds, and review the rules that name others of its kind");
  }
}
