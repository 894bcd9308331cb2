package heartbeat4j.protocol.model.message;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The content of a message, with one record for each Heartbeat 3 message type that the core
 * handles.
 */
public sealed interface Body {
  /**
   * {@code status}: the heartbeat. Only heartbeat4j sends the fields from {@code claim} on.
   *
   * @param state init, up or active; Heartbeat 3 may send any text of up to 31 bytes
   * @param deadtimeMillis the silence after which the sender should be declared dead
   * @param protocol 1 unless the sender has switched flow control off
   * @param claim in a pair, the resource sets that the sender holds; Heartbeat 3 ignores it
   * @param ownership the sender's claim and vote for each group
   * @param addresses the sender's address lease and conflict detection
   * @param health the sender's health
   * @param fence the sender's fencing state
   * @param files the sender's configuration checksums
   * @param reception which packets the sender accepts
   * @param admin the sender's administrative settings
   * @param members the sender's member list, and the state of a change of it
   * @param change the last change that {@code ha apply} has made on the sender
   */
  record Status(
      String state,
      OptionalLong deadtimeMillis,
      boolean protocol,
      Optional<Claim> claim,
      Optional<OwnershipReport> ownership,
      AddressReport addresses,
      HealthReport health,
      FencingState fence,
      ConfigDigest files,
      Optional<ReceptionReport> reception,
      Optional<AdminReport> admin,
      Optional<MemberReport> members,
      Optional<ServiceReport> services,
      Optional<ChangeReport> change)
      implements Body {
    /** A heartbeat without address, health, fencing or configuration data. */
    public Status(
        String state,
        OptionalLong deadtimeMillis,
        boolean protocol,
        Optional<Claim> claim,
        Optional<OwnershipReport> ownership) {
      this(
          state,
          deadtimeMillis,
          protocol,
          claim,
          ownership,
          AddressReport.NONE,
          HealthReport.HEALTHY,
          FencingState.NONE,
          ConfigDigest.NONE,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());
    }

    public Status(
        String state, OptionalLong deadtimeMillis, boolean protocol, Optional<Claim> claim) {
      this(state, deadtimeMillis, protocol, claim, Optional.empty());
    }

    public Status withAddresses(AddressReport report) {
      return copy(it -> it.addresses = report);
    }

    public Status withHealth(HealthReport report) {
      return copy(it -> it.health = report);
    }

    public Status withOwnership(OwnershipReport report) {
      return copy(it -> it.ownership = Optional.of(report));
    }

    public Status withFencingState(FencingState value) {
      return copy(it -> it.fence = value);
    }

    public Status withConfigDigest(ConfigDigest value) {
      return copy(it -> it.files = value);
    }

    /** Adds the parts that are composed only for a heartbeat that is really sent. */
    public Status withReceptionAndAdmin(ReceptionReport accepted, Optional<AdminReport> report) {
      return copy(it -> it.reception = Optional.of(accepted)).copy(it -> it.admin = report);
    }

    public Status withMembers(MemberReport list) {
      return copy(it -> it.members = Optional.of(list));
    }

    public Status withChange(Optional<ChangeReport> report) {
      return copy(it -> it.change = report);
    }

    public Status withServices(ServiceReport report) {
      return copy(it -> it.services = Optional.of(report));
    }

    /**
     * A copy that acknowledges other heartbeats.
     *
     * @param beat the acknowledgement in the claim, if there is one
     */
    public Status withAcknowledgements(List<OwnershipReport.Echo> echoes, long beat) {
      Builder builder = new Builder();
      if (claim.isPresent()) {
        builder.claim = Optional.of(claim.get().withAcknowledged(beat));
      }
      builder.ownership = Optional.of(ownership.orElseThrow().withEchoes(echoes));
      return builder.build();
    }

    /** A copy that asks the peers to tolerate a silence of this length. */
    public Status withToleratedSilence(Duration silence) {
      long millis = Math.max(silence.toMillis(), deadtimeMillis.orElse(0));
      Optional<OwnershipReport> report = ownership.map(it -> it.withVoteTimeoutAtLeast(silence));
      return copy(it -> it.deadtimeMillis = OptionalLong.of(millis))
          .copy(it -> it.ownership = report);
    }

    private Status copy(Consumer<Builder> edit) {
      Builder builder = new Builder();
      edit.accept(builder);
      return builder.build();
    }

    /** The components that a copy may replace, initially with the values of this heartbeat. */
    private final class Builder {
      OptionalLong deadtimeMillis = Status.this.deadtimeMillis;
      Optional<Claim> claim = Status.this.claim;
      Optional<OwnershipReport> ownership = Status.this.ownership;
      AddressReport addresses = Status.this.addresses;
      HealthReport health = Status.this.health;
      FencingState fence = Status.this.fence;
      ConfigDigest files = Status.this.files;
      Optional<ReceptionReport> reception = Status.this.reception;
      Optional<AdminReport> admin = Status.this.admin;
      Optional<MemberReport> members = Status.this.members;
      Optional<ServiceReport> services = Status.this.services;
      Optional<ChangeReport> change = Status.this.change;

      Status build() {
        return new Status(
            state,
            deadtimeMillis,
            protocol,
            claim,
            ownership,
            addresses,
            health,
            fence,
            files,
            reception,
            admin,
            members,
            services,
            change);
      }
    }

    /**
     * Whether both have an ownership report, and differ at most in the sequence numbers that they
     * acknowledge. Copies share their components, for which {@code Objects.equals} is fast.
     */
    public boolean repeats(Status other) {
      return ownership.isPresent()
          && other.ownership.isPresent()
          && ownership.get().repeats(other.ownership.get())
          && claim.isPresent() == other.claim.isPresent()
          && (claim.isEmpty() || claim.get().repeats(other.claim.get()))
          && state.equals(other.state)
          && deadtimeMillis.equals(other.deadtimeMillis)
          && protocol == other.protocol
          && Objects.equals(addresses, other.addresses)
          && Objects.equals(health, other.health)
          && Objects.equals(fence, other.fence)
          && Objects.equals(files, other.files)
          && reception.equals(other.reception)
          && admin.equals(other.admin)
          && members.equals(other.members)
          && services.equals(other.services)
          && change.equals(other.change);
    }

    /** Whether both report the same state, ignoring acknowledgements. */
    public boolean hasSameState(Status other) {
      return health.equals(other.health)
          && fence.equals(other.fence)
          && files.equals(other.files)
          && claim.map(Claim::withoutEcho).equals(other.claim.map(Claim::withoutEcho))
          && ownership
              .map(OwnershipReport::withoutEcho)
              .equals(other.ownership.map(OwnershipReport::withoutEcho));
    }
  }

  /**
   * The resource sets that a heartbeat4j node holds, repeated in every heartbeat so that nothing
   * depends on a single message.
   *
   * @param heard the receiver's generation as the sender knows it; only that generation uses the
   *     claim
   * @param acknowledged the sequence number of the newest heartbeat received from the receiver
   */
  record Claim(Holdings holdings, boolean stable, Generation heard, long acknowledged) {
    /** Drops the acknowledgement, which changes with every heartbeat. */
    Claim withoutEcho() {
      return withAcknowledged(0);
    }

    private Claim withAcknowledged(long beat) {
      return new Claim(holdings, stable, heard, beat);
    }

    private boolean repeats(Claim other) {
      return holdings == other.holdings
          && stable == other.stable
          && heard.number() == other.heard.number();
    }
  }

  /** {@code NS_ackmsg}: everything up to and including this number has arrived. */
  record Ack(long sequence) implements Body {}

  /** {@code NS_rexmit}: send these numbers again. */
  record Retransmit(long first, long last) implements Body {}

  /** {@code NS_nak_rexmit}: this number will not come again. */
  record CannotRetransmit(long sequence, String info) implements Body {}

  /** {@code NS_st}: a ping node answered. */
  record PingStatus(String state, String info) implements Body {}

  /** {@code reqnodes}: requests the node list. */
  record RequestNodes() implements Body {}

  /** {@code repnodes}: all normal nodes, and the deleted ones. */
  record ReplyNodes(List<String> nodes, List<String> deleted) implements Body {
    public ReplyNodes {
      nodes = List.copyOf(nodes);
      deleted = List.copyOf(deleted);
    }
  }

  /** {@code starting}: requests a resource report. */
  record Starting() implements Body {}

  /**
   * {@code resource}: what the sender holds.
   *
   * @param full replaces what was known; otherwise it is added
   * @param stable absent leaves it unchanged
   * @param info why it is sent; may be empty
   * @param claim sent only by heartbeat4j, as in {@link Status}
   */
  record ResourceReport(
      Holdings holdings, boolean full, Optional<Boolean> stable, String info, Optional<Claim> claim)
      implements Body {}

  /**
   * {@code ask_resources}: a handover step; {@code scope} is from the releasing node's viewpoint.
   */
  record AskResources(Holdings scope, Step step) implements Body {
    /**
     * The releasing node requests (ME), the peer agrees (OTHER) or refuses (NOT); each sends DONE.
     */
    public enum Step {
      ME,
      OTHER,
      DONE,
      NOT
    }
  }

  /** {@code hb_takeover}: the sender requests these groups; "failback" is kept as given. */
  record TakeoverRequest(String scope) implements Body {}

  /**
   * {@code h4j_move}, heartbeat4j only: an operator's request to move a group.
   *
   * @param left how long the group should stay there; zero means indefinitely
   * @param request from 5.0.0 on, if the target owns the group: a number that its answer repeats
   */
  record MoveRequest(
      GroupName group, NodeName to, Duration left, String reason, OptionalLong request)
      implements Body {}

  /**
   * {@code h4j_clear}, from 4.4.0 on: an operator's request to clear a group's failures.
   *
   * @param request a number that the answers repeat
   */
  record ClearRequest(long request, GroupName group) implements Body {}

  /** {@code h4j_cleared}: the answer to a numbered request, with a phrase for the operator. */
  record CommandAnswer(long request, boolean accepted, String result) implements Body {}

  /** {@code shutdone}: the sender has released everything and is shutting down. */
  record ShutdownDone() implements Body {}

  /** {@code stonith}: the result of fencing a node. */
  record FenceReport(String node, String result) implements Body {}

  /** {@code ip-request}: in legacy failback, the sender requests this group. */
  record GroupRequest(String group) implements Body {}

  /** {@code ip-request-resp}: in legacy failback, the sender no longer runs this group. */
  record GroupRequestAnswer(String group, String weOwn, String ok) implements Body {}

  /** {@code query-cstatus}: queries whether this client program is signed on to the receiver. */
  record ClientQuery(String client, String asker) implements Body {}

  /** {@code respond-cstatus}: the answer, online or offline. */
  record ClientAnswer(String client, String asker, String state) implements Body {}

  /** Any other type; its fields are the message's extra texts. */
  record Custom(String type) implements Body {}

  /**
   * A known type with invalid fields. It counts in the sender's sequence, so that no retransmission
   * is requested, and has no other effect.
   */
  record Unreadable(String type, String reason) implements Body {}

  /**
   * Whether such messages are numbered, acknowledged and retransmitted: all but the flow control
   * and ping node messages, whose types begin with {@code NS_}.
   */
  default boolean isSequenced() {
    return switch (this) {
      case Ack _, Retransmit _, CannotRetransmit _, PingStatus _ -> false;
      case Custom(String type) -> !type.startsWith("NS_");
      case Unreadable(String type, _) -> !type.startsWith("NS_");
      case Status _,
          RequestNodes _,
          ReplyNodes _,
          Starting _,
          ResourceReport _,
          AskResources _,
          TakeoverRequest _,
          MoveRequest _,
          ClearRequest _,
          CommandAnswer _,
          ShutdownDone _,
          FenceReport _,
          GroupRequest _,
          GroupRequestAnswer _,
          ClientQuery _,
          ClientAnswer _ ->
          true;
    };
  }
}
