package heartbeat4j.control.status;

import heartbeat4j.core.status.Status;

import java.util.OptionalLong;

/**
 * A node whose groups are not taken over until it has been fenced.
 *
 * @param device the fence device, or the node that has it
 * @param attempt the number of the current or next attempt
 * @param lastFailure why the previous attempt failed; empty for the first
 * @param nextMillis the time until the next attempt; absent while one is in progress
 * @param delayReason a clause that explains what delays the next attempt; may be empty
 */
public record PendingFence(
        String node,
        String device,
        long attempt,
        String lastFailure,
        OptionalLong nextMillis,
        String delayReason) {
    public static PendingFence of(Status.Fence fence) {
        return new PendingFence(
                fence.node().text(),
                fence.device(),
                fence.attempt(),
                fence.lastFailure(),
                fence.next().stream().mapToLong(next -> next.toMillis()).findFirst(),
                fence.waitsFor());
    }

    /** Describes the progress, without a final full stop. */
    public String describe() {
        String progress =
                nextMillis.isPresent()
                        ? "attempt %d in %d.%d s"
                                .formatted(
                                        attempt,
                                        nextMillis.getAsLong() / 1000,
                                        nextMillis.getAsLong() % 1000 / 100)
                        : "attempt %d in progress".formatted(attempt);
        return progress
                + (delayReason.isEmpty() ? "" : ", as " + delayReason)
                + (lastFailure.isEmpty() ? "" : "; the last one failed: " + lastFailure);
    }
}
