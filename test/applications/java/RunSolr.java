// Runs SolrCloud on loopback, because Maven Central has no Solr distribution. Arguments: the home directory and the port.
import org.apache.solr.embedded.JettySolrRunner;

public class RunSolr {
  public static void main(String[] arguments) throws Exception {
    new JettySolrRunner(arguments[0], Integer.parseInt(arguments[1])).start();
  }
}
