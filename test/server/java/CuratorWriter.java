// A Curator client with default settings. For each name on stdin it creates an ephemeral node, then prints how many exist
// and its current connect string. Arguments: CONNECT_STRING [CLIENT_PROPERTIES]
import java.io.FileReader;
import java.util.Scanner;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryUntilElapsed;
import org.apache.zookeeper.CreateMode;

public class CuratorWriter {
  public static void main(String[] arguments) throws Exception {
    if (arguments.length > 1) System.getProperties().load(new FileReader(arguments[1]));
    try (var client = CuratorFrameworkFactory.newClient(arguments[0], new RetryUntilElapsed(90_000, 200))) {
      client.start();
      for (var input = new Scanner(System.in); input.hasNextLine(); ) {
        var create = client.create().idempotent().creatingParentsIfNeeded().withMode(CreateMode.EPHEMERAL);
        create.forPath("/steps/" + input.nextLine());
        int count = client.getChildren().forPath("/steps").size();
        System.out.println("result " + count + " " + client.getZookeeperClient().getCurrentConnectionString());
      }
    }
  }
}
