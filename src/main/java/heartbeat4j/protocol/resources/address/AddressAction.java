package heartbeat4j.protocol.resources.address;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/** An output of {@link AddressMachine}, to be performed in order. */
public sealed interface AddressAction {
  /** Run the script of a resource that is not an address. */
  record Run(Action.RunScript job) implements AddressAction {}

  /** Abort a job that the shell is executing. */
  record Abort(JobId job) implements AddressAction {}

  /** Give this event to the node. */
  record Report(Event event) implements AddressAction {}

  /** Write a log line. */
  record Log(Notice notice) implements AddressAction {}

  /** Work for the kernel or the network; each covers a batch of addresses. */
  sealed interface Command extends AddressAction {}

  /**
   * Probe for conflicts; the answer is {@link AddressEvent.Probed}.
   *
   * @param time zero to send nothing and only check that there is an interface
   * @param sources heartbeat source addresses of the peers that advertise no MAC address
   */
  record Probe(Purpose purpose, List<Vip> vips, Duration time, List<String> sources)
      implements Command {}

  /** Why a probe is sent. */
  enum Purpose {
    /** A start waits for it. */
    START,
    /** A start is expected. */
    PREFETCH,
    /** An earlier start was refused. */
    RETRY
  }

  /** Query whether the addresses are configured here; the jobs end like scripts. */
  record Query(List<Action.RunScript> jobs) implements Command {}

  /**
   * Add the addresses and announce them immediately; the jobs end like scripts.
   *
   * @param leased with a lifetime, counted from the last heartbeat
   * @param force even if the kernel's duplicate address detection fails
   */
  record Add(List<Action.RunScript> jobs, boolean leased, boolean force) implements Command {}

  /** Stop announcing the addresses, then remove them; the jobs end like scripts. */
  record Remove(List<Action.RunScript> jobs) implements Command {}

  /**
   * Announce the {@code active} addresses periodically, keep the present announcement state of the
   * {@code unchanged} ones, and stop announcing all others.
   */
  record Announce(List<Vip> active, List<Vip> unchanged) implements Command {}

  /**
   * Set their lifetime, counted from the last heartbeat; the answer is {@link
   * AddressEvent.Renewed}.
   *
   * @param seconds empty to make them permanent
   * @param adding these may not be configured yet
   */
  record Renew(OptionalInt seconds, List<Vip> held, List<Vip> adding) implements Command {}

  /** Extend the leases until then, for the next daemon; done before the process exits. */
  record Extend(List<Vip> vips, Moment until) implements Command {}

  /** Remove the addresses immediately, ahead of their stop jobs. */
  record Drop(List<Vip> vips) implements Command {}
}
