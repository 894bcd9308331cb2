package heartbeat4j.tools.cluster;

import heartbeat4j.config.model.Directive;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the fencing lines that the operator has yet to adapt to a node's successor. A device is
 * never handed on, because powering off the old host would pass for fencing the new one.
 */
record SuccessorFencing(String oldName, String newName) {
  /** Compares one member's ha.cf before and after the replacement. */
  List<String> findRisks(HaCfText before, HaCfText after) {
    List<String> risks = new ArrayList<>();
    for (Directive directive : DirectiveKinds.FENCE_DEVICES_WITH_NODE) {
      if (hasLineFor(before, directive, oldName) && !hasLineFor(after, directive, newName)) {
        risks.add(
            "ha.cf has a %s line for %s, but none for %s; add one here, and run the command again"
                .formatted(directive, oldName, newName));
      }
    }
    if (after.select(it -> it.is(Directive.STONITH_HOST)).stream()
        .anyMatch(it -> it.hasArgument(oldName) && !it.hasArgument(newName))) {
      risks.add(
          "a stonith_host line names %s; change it to the device of %s, and run the command again"
              .formatted(oldName, newName));
    }
    return risks;
  }

  private static boolean hasLineFor(HaCfText file, Directive directive, String name) {
    return file.select(it -> it.is(directive)).stream()
        .anyMatch(it -> MemberEdits.withoutName(it, name).isEmpty());
  }

  /** The command cannot tell which device a script or a parameter file addresses. */
  List<String> findWarnings(HaCfText file) {
    return file.select(it -> it.is(DirectiveKinds.FENCE_DEVICES_WITHOUT_NODE)).stream()
        .map(it ->
            "make sure that %s can power off %s, and no longer addresses the device of %s"
                .formatted(it.word(0), newName, oldName))
        .toList();
  }
}
