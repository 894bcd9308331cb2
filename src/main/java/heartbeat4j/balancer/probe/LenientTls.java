package heartbeat4j.balancer.probe;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertPath;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateFactorySpi;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/**
 * Makes the health check process accept the TLS servers that OpenSSL's clients accept and the JDK
 * refuses. A health check tests availability, so such a server must not count as failed.
 */
final class LenientTls {
  private static final String DISABLED_ALGORITHMS = "jdk.tls.disabledAlgorithms";
  private static final String X509 = "X.509";

  private LenientTls() {}

  /** Affects the whole JVM, and must precede its first TLS connection. */
  static void install() {
    // Servers with only RSA key exchange, a certificate for very many names, or a long chain.
    Security.setProperty(
        DISABLED_ALGORITHMS,
        String.valueOf(Security.getProperty(DISABLED_ALGORITHMS)).replace("TLS_RSA_*,", ""));
    System.setProperty("jdk.tls.maxHandshakeMessageSize", "102400");
    System.setProperty("jdk.tls.client.maxInboundCertificateChainLength", "100");
    try {
      Security.insertProviderAt(new LenientProvider(CertificateFactory.getInstance(X509)), 1);
    } catch (CertificateException e) {
      throw new IllegalStateException("every JDK has an X.509 factory", e);
    }
  }

  /** The TLS implementation takes its certificate parser from the first provider that has one. */
  private static final class LenientProvider extends Provider {
    private static final long serialVersionUID = 1L;

    LenientProvider(CertificateFactory standard) {
      super("heartbeat4j", "1", "lenient X.509 parser");
      putService(
          new Service(this, "CertificateFactory", X509, Parser.class.getName(), null, null) {
            @Override
            public Object newInstance(Object parameter) {
              return new Parser(standard);
            }
          });
    }
  }

  /**
   * Replaces a certificate that the JDK cannot parse, such as one with an empty issuer, by one with
   * the same key and without names. Its signature is invalid, so no CA file accepts it.
   */
  private static final class Parser extends CertificateFactorySpi {
    private static final byte SEQUENCE = 0x30;

    private final CertificateFactory standard;

    Parser(CertificateFactory standard) {
      this.standard = standard;
    }

    @Override
    public Certificate engineGenerateCertificate(InputStream in) throws CertificateException {
      if (!(in instanceof ByteArrayInputStream)) {
        return standard.generateCertificate(in);
      }
      in.mark(0);
      try {
        return standard.generateCertificate(in);
      } catch (CertificateException refusal) {
        try {
          in.reset();
          return standard.generateCertificate(
              new ByteArrayInputStream(withOnlyKey(in.readAllBytes())));
        } catch (IOException | BufferUnderflowException | IndexOutOfBoundsException _) {
          throw refusal;
        }
      }
    }

    /** RFC 5280: [version,] serial, algorithm, issuer, validity, subject, key, extensions. */
    private static byte[] withOnlyKey(byte[] certificate) {
      List<byte[]> parts = elementsOf(certificate);
      List<byte[]> fields = elementsOf(parts.get(0));
      int serial = fields.get(0)[0] == (byte) 0xa0 ? 1 : 0;
      byte[] name = new X500Principal("CN=malformed certificate").getEncoded();
      byte[] signed =
          sequenceOf(
              fields.get(serial),
              parts.get(1),
              name,
              fields.get(serial + 3),
              name,
              fields.get(serial + 5));
      return sequenceOf(signed, parts.get(1), parts.get(2));
    }

    /** Splits a DER sequence into its encoded elements. */
    private static List<byte[]> elementsOf(byte[] sequence) {
      ByteBuffer in = ByteBuffer.wrap(sequence);
      readHeader(in);
      List<byte[]> elements = new ArrayList<>();
      while (in.hasRemaining()) {
        int start = in.position();
        int length = readHeader(in);
        in.position(in.position() + length);
        elements.add(Arrays.copyOfRange(sequence, start, in.position()));
      }
      return elements;
    }

    /** Skips the tag, and returns the length of the content. */
    private static int readHeader(ByteBuffer in) {
      in.get();
      int first = in.get();
      int length = Math.max(first, 0);
      for (int i = 0; first < 0 && i < (first & 0x7f); i++) {
        length = (length << 8) | Byte.toUnsignedInt(in.get());
      }
      if (length < 0 || length > in.remaining()) {
        throw new BufferUnderflowException();
      }
      return length;
    }

    /** The JDK demands the shortest encoding of the length. */
    private static byte[] sequenceOf(byte[]... elements) {
      int length = Arrays.stream(elements).mapToInt(it -> it.length).sum();
      int lengthBytes = length < 0x80 ? 0 : 4 - Integer.numberOfLeadingZeros(length) / 8;
      ByteBuffer out = ByteBuffer.allocate(2 + lengthBytes + length).put(SEQUENCE);
      out.put((byte) (lengthBytes == 0 ? length : 0x80 | lengthBytes));
      for (int i = lengthBytes - 1; i >= 0; i--) {
        out.put((byte) (length >> (8 * i)));
      }
      Arrays.stream(elements).forEach(out::put);
      return out.array();
    }

    @Override
    public Collection<? extends Certificate> engineGenerateCertificates(InputStream in)
        throws CertificateException {
      return standard.generateCertificates(in);
    }

    @Override
    public CertPath engineGenerateCertPath(List<? extends Certificate> certificates)
        throws CertificateException {
      return standard.generateCertPath(certificates);
    }

    @Override
    public CRL engineGenerateCRL(InputStream in) throws CRLException {
      return standard.generateCRL(in);
    }

    @Override
    public Collection<? extends CRL> engineGenerateCRLs(InputStream in) throws CRLException {
      return standard.generateCRLs(in);
    }
  }
}
