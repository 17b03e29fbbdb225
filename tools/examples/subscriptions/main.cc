// A host of accounts and subscriptions.
#include "subscriptions.h"

int main(int argc, char** argv) { return troupe::serve<account, subscription>(argc, argv); }
