package heartbeat4j.balancer.model;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Which certificates a TLS health check accepts.
 *
 * @param name the server name for SNI and host name verification; empty for none
 * @param caFile the CA file; without one any certificate is accepted, because a health check tests
 *     availability, not identity
 */
public record TlsTrust(String name, Optional<String> caFile) {
  /** SNI and certificates have names without the trailing dot of DNS. */
  public TlsTrust {
    name = name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
  }

  public SSLParameters sslParameters() {
    SSLParameters parameters = new SSLParameters();
    if (isHostName()) {
      parameters.setServerNames(List.of(new SNIHostName(name)));
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
    }
    return parameters;
  }

  /** Whether the name is a host name rather than an IP address. */
  private boolean isHostName() {
    return name.matches("(?=.*[A-Za-z])[A-Za-z0-9.-]+");
  }

  public SSLContext newSslContext() throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      Optional<X509ExtendedTrustManager> verifier =
          caFile.isEmpty() ? Optional.empty() : Optional.of(loadCaTrustManager());
      context.init(
          null,
          new TrustManager[] {new CheckTrustManager(verifier, isHostName() ? name : "")},
          null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException(caFile.orElse("TLS") + ": " + e.getMessage(), e);
    }
  }

  private X509ExtendedTrustManager loadCaTrustManager()
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    try (InputStream file = Files.newInputStream(Path.of(caFile.orElseThrow()))) {
      int count = 0;
      for (Certificate certificate :
          CertificateFactory.getInstance("X.509").generateCertificates(file)) {
        store.setCertificateEntry("" + count++, certificate);
      }
    }
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
  }

  /** Verifies the chain if there is a CA file, and also the host name if one is configured. */
  private static final class CheckTrustManager extends X509ExtendedTrustManager {
    private final Optional<X509ExtendedTrustManager> verifier;
    private final String name;

    CheckTrustManager(Optional<X509ExtendedTrustManager> verifier, String name) {
      this.verifier = verifier;
      this.name = name;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      if (verifier.isPresent()) {
        try {
          verifier.get().checkServerTrusted(chain, type);
        } catch (CertificateException e) {
          Throwable cause = e;
          while (cause.getCause() != null) {
            cause = cause.getCause();
          }
          throw new CertificateException("invalid certificate: " + cause.getMessage(), e);
        }
      }
    }

    /** Java's own message names the IP address instead of the requested host name. */
    private CertificateException nameMismatchException(
        X509Certificate[] chain, CertificateException e) {
      String subject = chain[0].getSubjectX500Principal().getName();
      return new CertificateException(
          "the certificate is for %s, not for %s".formatted(subject, name), e);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      checkServerTrusted(chain, type);
      if (verifier.isPresent() && !name.isEmpty()) {
        try {
          verifier.get().checkServerTrusted(chain, type, socket);
        } catch (CertificateException e) {
          throw nameMismatchException(chain, e);
        }
      }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      checkServerTrusted(chain, type);
      if (verifier.isPresent() && !name.isEmpty()) {
        try {
          verifier.get().checkServerTrusted(chain, type, engine);
        } catch (CertificateException e) {
          throw nameMismatchException(chain, e);
        }
      }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("a health check does not accept TLS clients");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
