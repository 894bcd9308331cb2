package heartbeat4j.config.syntax;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/** Parses netmasks and applies them to addresses. */
public final class Netmasks {
  private Netmasks() {}

  /** Parses a prefix length or a contiguous dotted netmask; empty for anything else. */
  public static OptionalInt parsePrefix(String mask) {
    if (mask.matches("\\d{1,3}")) {
      return OptionalInt.of(Integer.parseInt(mask));
    }
    Optional<Inet4Address> dotted = IpParser.parseDecimal(mask);
    if (dotted.isEmpty()) {
      return OptionalInt.empty();
    }
    byte[] bytes = dotted.get().getAddress();
    int ones = (int) bitPositions(0, Integer.SIZE).takeWhile(i -> isBitSet(bytes, i)).count();
    boolean hasGap = bitPositions(ones, Integer.SIZE).anyMatch(i -> isBitSet(bytes, i));
    return hasGap ? OptionalInt.empty() : OptionalInt.of(ones);
  }

  private static IntStream bitPositions(int from, int to) {
    return IntStream.range(from, to);
  }

  private static boolean isBitSet(byte[] bytes, int bit) {
    return (bytes[bit / Byte.SIZE] >> (Byte.SIZE - 1 - bit % Byte.SIZE) & 1) != 0;
  }

  /** Whether the host bits are all 1 (if {@code ones}) or all 0. */
  public static boolean areHostBitsAll(InetAddress address, int prefix, boolean ones) {
    byte[] bytes = address.getAddress();
    return bitPositions(prefix, bytes.length * Byte.SIZE).allMatch(i -> isBitSet(bytes, i) == ones);
  }

  public static boolean isSameNetwork(InetAddress one, InetAddress other, int prefix) {
    byte[] first = one.getAddress();
    byte[] second = other.getAddress();
    return first.length == second.length
        && bitPositions(0, prefix).allMatch(i -> isBitSet(first, i) == isBitSet(second, i));
  }
}
