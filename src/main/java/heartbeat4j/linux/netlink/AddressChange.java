package heartbeat4j.linux.netlink;

/** The result of a netlink request that changes an address. */
public sealed interface AddressChange {
  /** The change was made. */
  record Made() implements AddressChange {}

  /** The address to add exists already; its lifetime is unchanged. */
  record AlreadyThere() implements AddressChange {}

  /** The address to refresh or remove does not exist, and was not added. */
  record NotThere() implements AddressChange {}

  /**
   * The kernel rejected the change.
   *
   * @param reason cause and remedy, for the log
   */
  record Refused(String reason) implements AddressChange {}
}
