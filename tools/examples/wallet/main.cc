// The program of the tutorial: one host of the wallets.
#include "wallet.h"

int main(int argc, char** argv) { return troupe::serve<wallet>(argc, argv, mailer{}); }
