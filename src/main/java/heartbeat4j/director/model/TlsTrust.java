package heartbeat4j.director.model;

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
 * @param name that the server is asked for; empty for none
 * @param authorities a file with those that may have signed; absent: any certificate will do, since
 *     a look asks whether the server works, not who it is
 */
public record TlsTrust(String name, Optional<String> authorities) {
    public SSLParameters parameters() {
        SSLParameters parameters = new SSLParameters();
        if (named()) {
            parameters.setServerNames(List.of(new SNIHostName(name)));
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
        }
        return parameters;
    }

    /** An address is no name. */
    private boolean named() {
        return name.matches("(?=.*[A-Za-z])[A-Za-z0-9.-]+");
    }

    public SSLContext context() throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            Optional<X509ExtendedTrustManager> judge =
                    authorities.isEmpty() ? Optional.empty() : Optional.of(judge());
            context.init(null, new TrustManager[] {new Signed(judge, named() ? name : "")}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException(authorities.orElse("TLS") + ": " + e.getMessage(), e);
        }
    }

    private X509ExtendedTrustManager judge() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream file = Files.newInputStream(Path.of(authorities.orElseThrow()))) {
            int count = 0;
            for (Certificate one :
                    CertificateFactory.getInstance("X.509").generateCertificates(file)) {
                store.setCertificateEntry("" + count++, one);
            }
        }
        TrustManagerFactory factory =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    /** Asks for the name only where one was given: the server itself is known by its address. */
    private static final class Signed extends X509ExtendedTrustManager {
        private final Optional<X509ExtendedTrustManager> judge;
        private final String name;

        Signed(Optional<X509ExtendedTrustManager> judge, String name) {
            this.judge = judge;
            this.name = name;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            if (judge.isPresent()) {
                try {
                    judge.get().checkServerTrusted(chain, type);
                } catch (CertificateException e) {
                    Throwable cause = e;
                    while (cause.getCause() != null) {
                        cause = cause.getCause();
                    }
                    throw new CertificateException("its certificate: " + cause.getMessage(), e);
                }
            }
        }

        /** Java names the address that was used, not the name that was asked for. */
        private CertificateException foreign(X509Certificate[] chain, CertificateException e) {
            String subject = chain[0].getSubjectX500Principal().getName();
            return new CertificateException(
                    "its certificate is for %s, not for %s".formatted(subject, name), e);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkServerTrusted(chain, type);
            if (judge.isPresent() && !name.isEmpty()) {
                try {
                    judge.get().checkServerTrusted(chain, type, socket);
                } catch (CertificateException e) {
                    throw foreign(chain, e);
                }
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkServerTrusted(chain, type);
            if (judge.isPresent() && !name.isEmpty()) {
                try {
                    judge.get().checkServerTrusted(chain, type, engine);
                } catch (CertificateException e) {
                    throw foreign(chain, e);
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
            throw new CertificateException("a look has no clients");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
