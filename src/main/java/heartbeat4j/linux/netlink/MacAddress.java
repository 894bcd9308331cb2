package heartbeat4j.linux.netlink;

import static heartbeat4j.protocol.model.Invariants.check;

import java.util.HexFormat;

/** A 48-bit MAC address, shown as "02:00:5e:00:53:01". */
public record MacAddress(long value) {
  public static final int BYTES = 6;
  public static final MacAddress BROADCAST = new MacAddress(0xffff_ffff_ffffL);

  private static final HexFormat COLONS = HexFormat.ofDelimiter(":");

  public MacAddress {
    check(value >>> 48 == 0, "%x is not a MAC address", value);
  }

  public static MacAddress of(byte[] bytes) {
    check(bytes.length == BYTES, "a MAC address of %d bytes", bytes.length);
    long value = 0;
    for (byte part : bytes) {
      value = (value << 8) | (part & 0xff);
    }
    return new MacAddress(value);
  }

  public byte[] bytes() {
    byte[] bytes = new byte[BYTES];
    for (int i = 0; i < BYTES; i++) {
      bytes[i] = (byte) (value >> (8 * (BYTES - 1 - i)));
    }
    return bytes;
  }

  @Override
  public String toString() {
    return COLONS.formatHex(bytes());
  }
}
