import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;

/** Prints the x509 identity that Apache ZooKeeper gives to each certificate on the standard input. */
public class Subjects {
  public static void main(String[] args) throws Exception {
    for (var certificate : CertificateFactory.getInstance("X.509").generateCertificates(System.in)) {
      String subject = ((X509Certificate) certificate).getSubjectX500Principal().getName();
      System.out.write((subject + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }
}
