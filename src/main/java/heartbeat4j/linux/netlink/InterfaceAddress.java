package heartbeat4j.linux.netlink;

import static heartbeat4j.protocol.model.Invariants.check;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Optional;

/**
 * An IP address that is on an interface or is to be added to one.
 *
 * @param index the interface index
 * @param label the alias shown by older tools, such as "eth0:0"; IPv4 only, often empty
 * @param scope 0 is global, 253 link
 */
public record InterfaceAddress(
    int index,
    InetAddress address,
    int prefix,
    Optional<InetAddress> broadcast,
    String label,
    int scope,
    int flags,
    Lifetime lifetime) {

  public static final int GLOBAL = 0;

  public static final int SECONDARY = 0x01;
  static final int NO_DUPLICATE_DETECTION = 0x02;
  static final int DUPLICATE = 0x08;
  static final int DEPRECATED = 0x20;
  static final int TENTATIVE = 0x40;
  static final int PERMANENT = 0x80;
  static final int NO_NETWORK_ROUTE = 0x200;
  static final int AUTO_JOIN = 0x400;

  /** IFNAMSIZ without the terminating NUL. */
  public static final int LABEL_BYTES_MAX = 15;

  public InterfaceAddress {
    int bits = address.getAddress().length * Byte.SIZE;
    check(index > 0, "interface %d", index);
    check(0 <= prefix && prefix <= bits, "%s/%d", address, prefix);
    check(label.length() <= LABEL_BYTES_MAX, "label %s", label);
  }

  /** Creates an address without a broadcast address or label. */
  public static InterfaceAddress of(
      int index, InetAddress address, int prefix, Lifetime newLifetime) {
    return new InterfaceAddress(index, address, prefix, Optional.empty(), "", 0, 0, newLifetime);
  }

  public InterfaceAddress withBroadcast(InetAddress broadcastAddress) {
    return new InterfaceAddress(
        index, address, prefix, Optional.of(broadcastAddress), label, scope, flags, lifetime);
  }

  public InterfaceAddress withLabel(String text) {
    return new InterfaceAddress(index, address, prefix, broadcast, text, scope, flags, lifetime);
  }

  public InterfaceAddress withScope(int other) {
    return new InterfaceAddress(index, address, prefix, broadcast, label, other, flags, lifetime);
  }

  /** IPv6: deprecates the address, so that new connections do not use it as their source. */
  public InterfaceAddress asDeprecated() {
    return new InterfaceAddress(
        index, address, prefix, broadcast, label, scope, flags, lifetime.asDeprecated());
  }

  /** IPv6: skips duplicate address detection ({@code nodad}). */
  public InterfaceAddress withoutDuplicateDetection() {
    return withFlag(NO_DUPLICATE_DETECTION);
  }

  /** IPv6: the kernel does not manage a prefix route for it ({@code noprefixroute}). */
  public InterfaceAddress withoutPrefixRoute() {
    return withFlag(NO_NETWORK_ROUTE);
  }

  private InterfaceAddress withFlag(int flag) {
    return new InterfaceAddress(
        index, address, prefix, broadcast, label, scope, flags | flag, lifetime);
  }

  /** Changes the lifetime; a deprecated IPv6 address stays deprecated. */
  public InterfaceAddress withLifetime(Lifetime newLifetime) {
    Lifetime kept = !isIpv4() && isDeprecated() ? newLifetime.asDeprecated() : newLifetime;
    return new InterfaceAddress(index, address, prefix, broadcast, label, scope, flags, kept);
  }

  /**
   * Returns the same address with another prefix length. The kernel treats it as a separate entry,
   * so it can keep the address reachable while the original is removed.
   */
  InterfaceAddress placeholderWithOtherPrefix() {
    int bits = address.getAddress().length * Byte.SIZE;
    return new InterfaceAddress(
        index,
        address,
        prefix == bits ? bits - 1 : bits,
        Optional.empty(),
        label,
        scope,
        NO_NETWORK_ROUTE,
        lifetime);
  }

  public boolean isIpv4() {
    return address instanceof Inet4Address;
  }

  /** Duplicate address detection is still running, and the address receives nothing yet. */
  public boolean isTentative() {
    return (flags & TENTATIVE) != 0 && !isDuplicate();
  }

  /**
   * Duplicate address detection has failed, and this host does not use the address. The kernel
   * removes an address with a finite lifetime instead of keeping it in this state.
   */
  public boolean isDuplicate() {
    return (flags & DUPLICATE) != 0;
  }

  public boolean isDeprecated() {
    return (flags & DEPRECATED) != 0;
  }

  /** The address has no finite lifetime. */
  public boolean isPermanent() {
    return (flags & PERMANENT) != 0;
  }

  /** IPv6: the address has a prefix route, which it shares with others in its subnet. */
  boolean hasPrefixRoute() {
    return !isIpv4() && (flags & NO_NETWORK_ROUTE) == 0;
  }

  /** Another address of the same subnet was added first. */
  public boolean isSecondary() {
    return (flags & SECONDARY) != 0;
  }

  /** The address is neither tentative nor a duplicate. */
  public boolean isUsable() {
    return !isTentative() && !isDuplicate();
  }

  /** Compares only interface, address and prefix length. */
  boolean isSameEntry(InterfaceAddress other) {
    return index == other.index && prefix == other.prefix && address.equals(other.address);
  }

  /** Returns whether the other is a different address on the same interface and subnet. */
  public boolean sharesSubnetWith(InterfaceAddress other) {
    return index == other.index
        && prefix == other.prefix
        && !address.equals(other.address)
        && new Route(address, prefix, index).covers(other.address);
  }

  /** Returns the last or the first address of the subnet. */
  public InetAddress subnetBoundary(boolean last) {
    byte[] bytes = address.getAddress();
    for (int bit = prefix; bit < bytes.length * Byte.SIZE; bit++) {
      int mask = 0x80 >> (bit % Byte.SIZE);
      int at = bit / Byte.SIZE;
      bytes[at] = (byte) (last ? bytes[at] | mask : bytes[at] & ~mask);
    }
    return AddressMessage.toInetAddress(bytes);
  }

  /** Compares everything except the remaining lifetime. */
  boolean equalsIgnoringLifetime(InterfaceAddress other) {
    return lifetime.isForever() == other.lifetime.isForever()
        && withLifetime(other.lifetime).equals(other);
  }

  @Override
  public String toString() {
    return address.getHostAddress() + "/" + prefix;
  }
}
