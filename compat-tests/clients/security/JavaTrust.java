import java.io.File;
import java.io.FileInputStream;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Arguments: a password, then pairs of a trust store and a client's chain. Prints for each pair whether Java trusts the client. */
public class JavaTrust {
    public static void main(String[] args) throws Exception {
        for (int i = 1; i < args.length; i += 2) {
            var factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store(args[i], args[0]));
            var chain = certificates(args[i + 1]);
            try {
                ((X509TrustManager) factory.getTrustManagers()[0]).checkClientTrusted(chain, "EC");
                System.out.println(true);
            } catch (CertificateException refused) {
                System.out.println(false);
            }
        }
    }

    static KeyStore store(String path, String password) throws Exception {
        if (!path.endsWith(".crt")) return KeyStore.getInstance(new File(path), password.toCharArray());
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (var each : certificates(path)) store.setCertificateEntry("entry" + store.size(), each);
        return store;
    }

    static X509Certificate[] certificates(String path) throws Exception {
        try (var input = new FileInputStream(path)) {
            return CertificateFactory.getInstance("X.509").generateCertificates(input).toArray(new X509Certificate[0]);
        }
    }
}
