package heartbeat4j.control.status;

import static heartbeat4j.control.status.StatusProblem.Severity.CRITICAL;
import static heartbeat4j.control.status.StatusProblem.Severity.WARNING;

import heartbeat4j.control.status.StatusProblem.Code;
import heartbeat4j.control.status.StatusProblem.Severity;
import heartbeat4j.core.status.Finding;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Turns the differences between the wanted and the actual state into problems. A difference is left
 * out only if a problem of at least its severity already gives the cause.
 */
final class FindingProblems {
    /** For a code, the more specific codes that replace it if they have the same subject. */
    private static final Map<Code, Set<Code>> CAUSES =
            Map.of(
                    Code.GROUP_NOT_RUNNING, Set.of(Code.GROUP_FAILED),
                    Code.GROUP_INCOMPLETE, Set.of(Code.GROUP_BLOCKED, Code.MONITOR_FAILED),
                    Code.GROUP_UNCONFIRMED,
                            Set.of(Code.GROUP_NOT_RUNNING, Code.GROUP_FAILED, Code.GROUP_BLOCKED),
                    Code.GROUP_NOT_STOPPED, Set.of(Code.GROUP_BLOCKED),
                    Code.STANDBY_FAILED, Set.of(Code.GROUP_FAILED, Code.MONITOR_FAILED),
                    Code.CONFIGURATION_DIFFERS, Set.of(Code.MEMBERS_DIFFER));

    private FindingProblems() {}

    /** The problems that the findings add to those with a known cause. */
    static List<StatusProblem> of(List<Finding> findings, List<StatusProblem> causes) {
        return findings.stream()
                .flatMap(it -> toProblem(it).stream())
                .filter(it -> causes.stream().noneMatch(cause -> isCauseOf(cause, it)))
                .toList();
    }

    private static Optional<StatusProblem> toProblem(Finding finding) {
        return switch (finding.kind()) {
            case TRANSITION, PARTIAL, RESTARTED -> Optional.empty();
            case NOT_RUNNING -> toProblem(finding, Code.GROUP_NOT_RUNNING, CRITICAL);
            case INCOMPLETE -> toProblem(finding, Code.GROUP_INCOMPLETE, CRITICAL);
            case MULTIPLE_ACTIVE -> toProblem(finding, Code.GROUP_MULTIPLE_OWNERS, CRITICAL);
            case STRAY -> toProblem(finding, Code.STRAY_RESOURCE, CRITICAL);
            case NOT_STOPPED -> toProblem(finding, Code.GROUP_NOT_STOPPED, WARNING);
            case UNCONFIRMED -> toProblem(finding, Code.GROUP_UNCONFIRMED, WARNING);
            case STANDBY_FAILED -> toProblem(finding, Code.STANDBY_FAILED, WARNING);
            case NO_STANDBY -> toProblem(finding, Code.NO_STANDBY, WARNING);
            case UNMANAGED -> toProblem(finding, Code.GROUP_UNMANAGED, WARNING);
            case CONFIGURATION_DIFFERS -> toProblem(finding, Code.CONFIGURATION_DIFFERS, WARNING);
            case PROTECTION_DIFFERS -> toProblem(finding, Code.PROTECTION_DIFFERS, WARNING);
            case RELOAD_INCOMPLETE -> toProblem(finding, Code.RELOAD_INCOMPLETE, WARNING);
            case REMOVED_NODE_SILENT -> toProblem(finding, Code.REMOVED_NODE_SILENT, WARNING);
            case STOP_UNSAFE -> toProblem(finding, Code.STOP_UNSAFE, WARNING);
            case PEER_WARNING -> toProblem(finding, Code.PEER_PROBLEM, WARNING);
            case PEER_CRITICAL -> toProblem(finding, Code.PEER_PROBLEM, CRITICAL);
        };
    }

    private static Optional<StatusProblem> toProblem(
            Finding finding, Code code, Severity severity) {
        return Optional.of(new StatusProblem(code, severity, finding.subject(), finding.text()));
    }

    private static boolean isCauseOf(StatusProblem cause, StatusProblem effect) {
        if (cause.severity().compareTo(effect.severity()) < 0) {
            return false;
        }
        boolean nodeAbsent = cause.code() == Code.NODE_DEAD || cause.code() == Code.NODE_STARTING;
        if (effect.code() == Code.NO_STANDBY && nodeAbsent) {
            return true;
        }
        return cause.subject().equals(effect.subject())
                && (cause.code() == effect.code()
                        || CAUSES.getOrDefault(effect.code(), Set.of()).contains(cause.code()));
    }
}
