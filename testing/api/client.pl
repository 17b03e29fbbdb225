# Validates the document at the URL, makes a client from it, and prints the result of one operation.
# Both the message and the result must fit their schemas.
use Mojo::Base -strict;
use Mojo::JSON qw(decode_json);
use OpenAPI::Client;

my ($url, $operation, $message) = @ARGV;
my $client = OpenAPI::Client->new("$url/openapi.json", base_url => $url, coerce => {});
my $document = $client->validator;
die "@{$document->errors}" if @{$document->errors};
my $response = $client->$operation({key => 'a b'}, json => decode_json $message)->res;
die $response->body unless $response->is_success;
my $schema = $document->get([qw(components schemas), $operation =~ s/_/./r . '.result']);
my @errors = $document->validate($response->json, $schema);
die "@errors" if @errors;
print $response->body;
