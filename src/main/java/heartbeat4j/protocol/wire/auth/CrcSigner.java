package heartbeat4j.protocol.wire.auth;

/**
 * The checksum of POSIX cksum without the appended length: polynomial 0x04C11DB7, start 0, not
 * reflected, complemented. Printed without leading zeros, as Heartbeat does. The JDK's CRC32 is a
 * different variant.
 */
final class CrcSigner implements Signer {
  private static final int POLYNOMIAL = 0x04C11DB7;

  private static final int[] TABLE = buildTable();

  @Override
  public String computeToken(byte[] bytes) {
    int crc = 0;
    for (byte next : bytes) {
      crc = crc << 8 ^ TABLE[crc >>> 24 ^ (next & 0xff)];
    }
    return Integer.toHexString(~crc);
  }

  private static int[] buildTable() {
    int[] table = new int[256];
    for (int i = 0; i < table.length; i++) {
      int crc = i << 24;
      for (int bit = 0; bit < 8; bit++) {
        crc = crc < 0 ? crc << 1 ^ POLYNOMIAL : crc << 1;
      }
      table[i] = crc;
    }
    return table;
  }
}
