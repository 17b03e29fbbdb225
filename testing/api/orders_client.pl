# A client that is made from the document in a file. It calls the URLs in turn until its input ends,
# and prints the cents after each round. Each message and result must fit that document.
use Mojo::Base -strict;
use IO::Select;
use JSON::Validator::Schema::OpenAPIv3;
use OpenAPI::Client;
use Time::HiRes qw(sleep);

my ($file, @urls) = @ARGV;
my $document = JSON::Validator::Schema::OpenAPIv3->new($file, coerce => {},
  specification => '/usr/share/openapi-specification/schemas/v3.0/schema.yaml');
my @clients = map { OpenAPI::Client->new($document, base_url => $_, coerce => {}) } @urls;
my $requests = 0;

# As the manual advises, it repeats a request with its key after a 503, a 504 or no response.
sub call {
  my ($name, $message, $key) = @_;
  my $operation = "order_$name";
  my %parameters = (key => 'ann', $key ? ('Idempotency-Key' => $key) : ());
  for (1 .. 6000) {
    my $response = $clients[$requests++ % @clients]->$operation({%parameters}, json => $message)->res;
    sleep 0.01, next if ($response->code // 503) =~ /^50[34]$/;
    die "$name: ", $response->code, ' ', $response->body unless $response->is_success;
    my @errors = $document->validate($response->json,
      $document->get([qw(components schemas), "order.$name.result"]));
    die "$name: @errors" if @errors;
    return $response->json;
  }
  die "$name: no host has taken it";
}

$| = 1;
for (my $round = 1; !IO::Select->new(\*STDIN)->can_read(0); ++$round) {
  call('add', {cents => 1}, "add $round");
  call('rebate', {note => "round $round", percent => $round % 100}, "rebate $round");
  my $receipt = call('view', {});
  die "round $round has @{[%$receipt]}"
    if $receipt->{cents} != $round || $receipt->{percent} != $round % 100;
  say $round;
}
