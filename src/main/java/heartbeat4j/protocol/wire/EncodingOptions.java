package heartbeat4j.protocol.wire;

import static heartbeat4j.protocol.model.Invariants.check;

/**
 * The ha.cf options for encoding outgoing packets.
 *
 * @param innerSignature {@code msgfmt classic}: a second signature within the packet
 * @param compression the algorithm for messages that are compressed
 * @param compressionBytes {@code compression_threshold}, in bytes
 * @param compressAll {@code traditional_compression on}: compress what exceeds the threshold
 */
public record EncodingOptions(
    boolean innerSignature, Compression compression, int compressionBytes, boolean compressAll) {
  public static final EncodingOptions DEFAULT =
      new EncodingOptions(true, Compression.ZLIB, 2048, false);

  public EncodingOptions {
    check(compressionBytes >= 0, "compression threshold %d", compressionBytes);
  }

  boolean shouldCompress(int bytes) {
    return bytes >= Limits.UNCOMPRESSED_BYTES_MAX || (compressAll && bytes > compressionBytes);
  }
}
