package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.ReplicationAction;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ReplicationSettings;
import heartbeat4j.protocol.replication.model.ServerReadiness;
import heartbeat4j.protocol.replication.model.StoredCopy;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import heartbeat4j.protocol.replication.register.Register;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** What all rules of one database share: the settings, the record, the server and the reports. */
final class ReplicationContext {
  private final List<ReplicationAction> actions = new ArrayList<>();
  private final Register register;
  private final LocalServer server = new LocalServer(actions::add);
  private final PeerReports peers = new PeerReports();
  private final LongSupplier wallSeconds;
  private ReplicationSettings settings;
  private Moment wakeAt = Moment.LONG_AGO;

  /** Set when a start proposes it; cleared once a promotion has changed the local data. */
  private Optional<Claim> claim = Optional.empty();

  /** Set at the start if an earlier copy has been retired; never cleared. */
  private boolean retired;

  /** Set if the database has just returned to haresources; cleared once the server streams. */
  private boolean mayHaveRunAlone;

  ReplicationContext(
      ReplicationSettings settings, StoredCopy stored, long proposer, LongSupplier wallSeconds) {
    this.settings = settings;
    this.wallSeconds = wallSeconds;
    this.register =
        new Register(settings.self(), settings.members(), stored, proposer, actions::add);
  }

  ReplicationSettings settings() {
    return settings;
  }

  void setSettings(ReplicationSettings changed) {
    settings = changed;
    register.setMembers(changed.members());
    peers.retain(changed.members());
  }

  NodeName self() {
    return settings.self();
  }

  Register register() {
    return register;
  }

  LocalServer server() {
    return server;
  }

  PeerReports peers() {
    return peers;
  }

  long wallSeconds() {
    return wallSeconds.getAsLong();
  }

  Optional<Claim> claim() {
    return claim;
  }

  void setClaim(Optional<Claim> changed) {
    claim = changed;
  }

  /** The change with which a primary gives up its replica. */
  ReplicationRecord withoutReplica(ReplicationRecord base) {
    return base.primary().equals(self()) && base.replica().isPresent()
        ? base.withReplica(Optional.empty(), wallSeconds())
        : base;
  }

  /** The primary that the record names, as the source of a rewind or copy. */
  DriverOperation.Source sourceOf(ReplicationRecord record) {
    return new DriverOperation.Source(
        record.address(), record.lineage().systemId(), peers.floorOf(record));
  }

  /** Whether the data is that of another database, as far as this member knows. */
  boolean isForeign(ServerInspection observed) {
    return register.bestKnown().filter(observed::isForeignTo).isPresent();
  }

  void setRetired() {
    retired = true;
    mayHaveRunAlone = register.durableCopy().record().isEmpty();
  }

  boolean mayHaveRunAlone() {
    return mayHaveRunAlone;
  }

  void onStreaming() {
    mayHaveRunAlone = false;
  }

  /**
   * Whether the server is the operator's: replication has ended or never begun, as far as known.
   */
  boolean isUnmanaged() {
    Optional<ServerReadiness> readiness = server.latest().map(it -> it.state().readiness());
    return register.bestKnown().isEmpty()
        && (retired || readiness.filter(it -> it.has(UnmetCondition.Kind.NOT_SET_UP)).isPresent());
  }

  /**
   * Whether somebody has put other data of this database in place of the cluster's. With an old
   * record, or a floor on a later timeline, another node may merely have taken over.
   */
  boolean isRestored(ServerInspection observed) {
    DatabaseState state = observed.state();
    return switch (state.data()) {
      case NONE, DAMAGED -> false;
      case RESTORING -> !isForeign(observed);
      case PRIMARY, REPLICA ->
          !isForeign(observed)
              && (state.origin().replaced()
                  || register
                      .chosen()
                      .filter(it -> it.primary().equals(self()) && register.isChosenCurrent())
                      .filter(
                          _ -> observed.expected().floor().timeline() <= state.logEnd().timeline())
                      .flatMap(it -> observed.findForeignHistory(self(), it))
                      .isPresent());
    };
  }

  void beginStep() {
    wakeAt = Moment.NEVER;
    server.beginStep();
  }

  /** Whether the moment has been reached. If not, the rules are stepped again at that moment. */
  boolean isDue(Moment now, Moment moment) {
    if (now.hasReached(moment)) {
      return true;
    }
    wakeAt = Moment.earlier(wakeAt, moment);
    return false;
  }

  Moment wakeAt() {
    return wakeAt;
  }

  void add(ReplicationAction action) {
    actions.add(action);
  }

  void log(Notice.Level level, String event, String reason) {
    add(new ReplicationAction.Log(new Notice(level, settings.database() + ": " + event, reason)));
  }

  List<ReplicationAction> takeActions() {
    List<ReplicationAction> taken = List.copyOf(actions);
    actions.clear();
    return taken;
  }
}
