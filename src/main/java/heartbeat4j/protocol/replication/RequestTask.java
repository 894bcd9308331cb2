package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import java.util.Optional;

/** Carries out one request, step by step. At most one exists, and it suspends the other rules. */
interface RequestTask {
  /** Takes the next step that is possible; returns the result once the request has ended. */
  Optional<Ending> advance(Moment now);

  record Ending(ReplicationRequest.Result result, String text) {
    static Optional<Ending> succeeded(String text) {
      return Optional.of(new Ending(ReplicationRequest.Result.SUCCEEDED, text));
    }

    static Optional<Ending> failed(String text) {
      return Optional.of(new Ending(ReplicationRequest.Result.FAILED, text));
    }
  }
}
